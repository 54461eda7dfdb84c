package replay

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
)

// Asked is a request of the real controller.
type Asked struct {
	// At is the controller's calendar time, in microseconds since 2026-01-01.
	At      int64  `json:"at"`
	Request string `json:"request"`
	// Body is what it sends; of an update, what differs from the version that it had read.
	Body json.RawMessage `json:"body"`
	// Sent is the whole body, Read the version that an update changes, and Answer what came back, if anything.
	Sent, Read, Answer json.RawMessage `json:"-"`
}

// syncPoll is how often client-go looks whether the first lists are complete. Watches open half of it after the informers
// have started, so that the controller begins to work one period after its start.
const syncPoll = 100 * time.Millisecond

// Setup is what a controller is made from.
type Setup struct {
	Factory  informers.SharedInformerFactory
	Client   kubernetes.Interface
	Metadata metadata.Interface
	// Settings are those of the model's controller that the scenario has changed.
	Settings map[string]any
}

// Run starts a controller that works until the context is done.
type Run func(ctx context.Context, setup Setup) error

// Follow runs a real controller in virtual time, and gives its requests. Each step of the transcript comes at its own
// microsecond, after the controller has done all that it could do before. Where the controller does not make a request
// that the model has made, nothing more is shown or answered: what it asks for until the end is recorded all the same. A
// read changes nothing, so one that only the model makes is left out.
func Follow(t *testing.T, transcript Transcript, run Run) (asked []Asked) {
	// The default handler that slows down after an error compares the clock of the process with the virtual one.
	runtime.ErrorHandlers = nil
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(timeOf(transcript.StartsAt).Add(-syncPoll)))
		ctx, cancel := context.WithCancel(t.Context())
		// A list never has the version 0. With it, controllers would not wait for their caches to show their own writes.
		api := &api{feeds: map[string]*feed{}, version: 1, over: ctx.Done()}
		steps := transcript.Steps
		for len(steps) > 0 && steps[0].At == transcript.StartsAt && steps[0].Shows != nil {
			api.list(steps[0].Shows)
			steps = steps[1:]
		}
		config := &rest.Config{
			Host:          "http://api",
			Transport:     api,
			QPS:           -1,
			ContentConfig: rest.ContentConfig{ContentType: "application/json"},
		}
		client := kubernetes.NewForConfigOrDie(config)
		factory := informers.NewSharedInformerFactory(client, 0)
		if err := run(ctx, Setup{factory, client, metadata.NewForConfigOrDie(config), transcript.Settings}); err != nil {
			t.Fatal(err)
		}
		if missing := follow(api, steps); missing != "" {
			t.Logf("the model asks %q, the real controller does not", missing)
		}
		time.Sleep(time.Until(timeOf(transcript.EndsAt + transcript.QuietUs)))
		synctest.Wait()
		var err error
		if asked, err = api.asked(transcript); err != nil {
			t.Error(err)
		}
		cancel()
		factory.Shutdown()
		// What looks once a second whether it is over has to see it.
		time.Sleep(2 * time.Second)
	})
	return asked
}

// follow gives the request that the real controller does not make, or nothing.
func follow(api *api, steps []Step) (missing string) {
	calls := map[string]*ask{}
	for _, step := range steps {
		time.Sleep(time.Until(timeOf(step.At)))
		synctest.Wait()
		switch {
		case step.Shows != nil:
			api.send("MODIFIED", step.Shows)
		case step.Hides != nil:
			api.send("DELETED", step.Hides)
		case step.Breaks != "":
			api.breakWatch(pluralOf(step.Breaks))
		case step.Lists != "":
			api.relist(pluralOf(step.Lists), step.Version)
		case step.Answers != "":
			if call := calls[step.Answers]; call != nil {
				answer := answerOf(step)
				call.answer = answer.body
				call.answered <- answer
			}
		default:
			if calls[step.Call] = api.take(step.Asks); calls[step.Call] == nil && !isRead(step.Asks) {
				return step.Asks
			}
		}
	}
	return ""
}

func isRead(title string) bool {
	return strings.HasPrefix(title, "get ") || strings.HasPrefix(title, "list ")
}

func answerOf(step Step) answer {
	if step.Object != nil {
		return answer{http.StatusOK, step.Object.Now}
	}
	if step.Response == nil {
		return answer{}
	}
	return answer{step.Response.code(), step.Response.Status}
}
