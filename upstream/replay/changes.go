package replay

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/client-go/kubernetes/scheme"
)

// versions has what the controller could have read: each version of each object, as client-go would write it.
type versions map[string]json.RawMessage

func versionsIn(transcript Transcript) (versions, error) {
	versions := versions{}
	for _, step := range transcript.Steps {
		for _, change := range []*Change{step.Shows, step.Object} {
			if change == nil {
				continue
			}
			object, _, err := scheme.Codecs.UniversalDeserializer().Decode(change.Now, nil, nil)
			if err != nil {
				return nil, err
			}
			text, err := json.Marshal(object)
			if err != nil {
				return nil, err
			}
			versions[change.Of+"@"+versionOf(change.Now)] = text
		}
	}
	return versions, nil
}

// before gives the version that an update changes; for other requests, nil.
func (v versions) before(title string, body []byte) json.RawMessage {
	words := append(strings.Split(title, " "), "", "")
	if words[0] != "update" {
		return nil
	}
	return v[words[1]+" "+words[2]+"@"+versionOf(body)]
}

// changes makes an update readable: it gives what differs from the version that the controller had read. Other bodies
// stay whole.
func changes(before, body []byte) (json.RawMessage, error) {
	if len(body) == 0 {
		return nil, nil
	}
	if before == nil {
		return body, nil
	}
	patch, err := jsonpatch.CreateMergePatch(before, body)
	if err != nil {
		return nil, err
	}
	return withSortedEndpoints(patch)
}

// withSortedEndpoints makes a result the same each time: the controller adds endpoints to a slice in a random order.
func withSortedEndpoints(patch []byte) (json.RawMessage, error) {
	var slice struct {
		Endpoints []json.RawMessage `json:"endpoints"`
	}
	if err := json.Unmarshal(patch, &slice); err != nil || slice.Endpoints == nil {
		return patch, err
	}
	slices.SortFunc(slice.Endpoints, func(one, two json.RawMessage) int { return bytes.Compare(one, two) })
	sorted, err := json.Marshal(slice)
	if err != nil {
		return nil, err
	}
	return jsonpatch.MergePatch(patch, sorted)
}

func versionOf(object []byte) string {
	var read struct {
		Metadata struct{ ResourceVersion string }
	}
	if json.Unmarshal(object, &read) != nil {
		return ""
	}
	return read.Metadata.ResourceVersion
}
