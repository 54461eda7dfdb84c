// Package replay shows a real controller what the model's controller was shown in a simulated run, and writes down what
// the real one asks of the API.
package replay

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
)

// Transcript is a file written by upstream/record.ts: first a line about the whole, then one line a step.
type Transcript struct {
	Scenario   string         `json:"scenario"`
	Controller string         `json:"controller"`
	Settings   map[string]any `json:"settings"`
	Resources  []string       `json:"resources"`
	StartsAt   int64          `json:"startsAt"`
	EndsAt     int64          `json:"endsAt"`
	QuietUs    int64          `json:"quietUs"`
	Steps      []Step         `json:"-"`
}

// Step is one of: an informer gets a version of an object (Shows) or loses it (Hides), the watch of a resource breaks
// (Breaks) or is replaced by a new list (Lists), the model has made a request (Asks), a request is answered (Answers).
type Step struct {
	At       int64     `json:"at"`
	Shows    *Change   `json:"shows"`
	Hides    *Change   `json:"hides"`
	Breaks   string    `json:"breaks"`
	Lists    string    `json:"lists"`
	Version  string    `json:"version"`
	Asks     string    `json:"asks"`
	Call     string    `json:"call"`
	Answers  string    `json:"answers"`
	Object   *Change   `json:"object"`
	Response *Response `json:"response"`
}

// Change is an object: its name, and what is new since the file last had it.
type Change struct {
	Of    string          `json:"of"`
	Patch json.RawMessage `json:"patch"`
	// Now is the whole object.
	Now json.RawMessage `json:"-"`
}

// Response is an answer that is not an object.
type Response struct {
	Status json.RawMessage `json:"status"`
}

// code is the HTTP status of the answer.
func (r *Response) code() int {
	var status struct{ Code int }
	if json.Unmarshal(r.Status, &status) != nil || status.Code == 0 {
		return http.StatusOK
	}
	return status.Code
}

// epoch is when the calendar clocks of the simulator begin.
var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func timeOf(micros int64) time.Time {
	return epoch.Add(time.Duration(micros) * time.Microsecond)
}

// Read reads a transcript and puts its objects together.
func Read(path string) (Transcript, error) {
	var transcript Transcript
	file, err := os.Open(path)
	if err != nil {
		return transcript, err
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, 1<<24)
	if !lines.Scan() {
		return transcript, fmt.Errorf("%s is empty", path)
	}
	if err := json.Unmarshal(lines.Bytes(), &transcript); err != nil {
		return transcript, fmt.Errorf("%s: %w", path, err)
	}
	known := map[string]json.RawMessage{}
	for lines.Scan() {
		var step Step
		if err := json.Unmarshal(lines.Bytes(), &step); err != nil {
			return transcript, fmt.Errorf("%s: %w", path, err)
		}
		for _, change := range []*Change{step.Shows, step.Hides, step.Object} {
			if err := change.apply(known); err != nil {
				return transcript, fmt.Errorf("%s: %w", path, err)
			}
		}
		transcript.Steps = append(transcript.Steps, step)
	}
	return transcript, lines.Err()
}

// Last gives the last version of an object that is shown: `pods default/web`.
func (t Transcript) Last(of string) (object json.RawMessage) {
	for _, step := range t.Steps {
		if step.Shows != nil && step.Shows.Of == of {
			object = step.Shows.Now
		}
	}
	return object
}

func (c *Change) apply(known map[string]json.RawMessage) error {
	if c == nil {
		return nil
	}
	c.Now = known[c.Of]
	if c.Now == nil {
		c.Now = json.RawMessage("{}")
	}
	if len(c.Patch) > 0 && string(c.Patch) != "null" {
		now, err := jsonpatch.MergePatch(c.Now, c.Patch)
		if err != nil {
			return err
		}
		c.Now = now
	}
	known[c.Of] = c.Now
	return nil
}

// resource is the plural of what has changed.
func (c *Change) resource() string {
	resource, _, _ := strings.Cut(c.Of, " ")
	return pluralOf(resource)
}

// pluralOf leaves out the group that the simulator has in the names of some resources.
func pluralOf(resource string) string {
	plural, _, _ := strings.Cut(resource, ".")
	return plural
}
