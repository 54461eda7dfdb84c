package replay

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// api stands where the API server is for client-go. Watches get what the transcript shows; every other request waits
// until the transcript answers it.
type api struct {
	mutex sync.Mutex
	feeds map[string]*feed
	// version is the resourceVersion of the first lists.
	version int
	asks    []*ask
	// over is closed at the end. Some controllers make requests that their context does not end.
	over <-chan struct{}
}

// ask is a request of the controller.
type ask struct {
	at       time.Time
	title    string
	body     []byte
	taken    bool
	answer   []byte
	answered chan answer
}

// answer is what the API says; without a code, nothing comes back.
type answer struct {
	code int
	body []byte
}

var verbs = map[string]string{"POST": "create", "PUT": "update", "PATCH": "patch", "DELETE": "delete", "GET": "get"}

// expectedNode is the patch with which the scheduler names a pod's node before it binds volumes. The model's does not, so
// it is answered at once. The scheduler does not read the answer.
var expectedNode = regexp.MustCompile(`^\{"status":\{"nominatedNodeName":"[^"]+"\}\}$`)

// RoundTrip takes a request of client-go.
func (a *api) RoundTrip(request *http.Request) (*http.Response, error) {
	title, resource := titleOf(request)
	if request.URL.Query().Get("watch") != "" {
		time.Sleep(syncPoll / 2)
		return a.watch(request, resource)
	}
	var body []byte
	if request.Body != nil {
		var err error
		if body, err = io.ReadAll(request.Body); err != nil {
			return nil, err
		}
	}
	if resource.Resource == "events" {
		return responseTo(request, answer{http.StatusCreated, body}), nil
	}
	asked := &ask{at: time.Now(), title: title, body: body, answered: make(chan answer, 1)}
	a.mutex.Lock()
	if expectedNode.Match(body) {
		asked.taken = true
		asked.answered <- answer{http.StatusOK, []byte(`{"apiVersion":"v1","kind":"Pod"}`)}
	}
	a.asks = append(a.asks, asked)
	a.mutex.Unlock()
	select {
	case answer := <-asked.answered:
		if answer.code == 0 {
			return nil, fmt.Errorf("%s: the connection is lost", title)
		}
		return responseTo(request, answer), nil
	case <-a.over:
		return nil, fmt.Errorf("%s: the transcript is over", title)
	case <-request.Context().Done():
		return nil, request.Context().Err()
	}
}

// take gives the oldest request of that title that nobody has taken yet, or nil.
func (a *api) take(title string) *ask {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for _, asked := range a.asks {
		if asked.title == title && !asked.taken {
			asked.taken = true
			return asked
		}
	}
	return nil
}

// asked gives all requests so far.
func (a *api) asked(transcript Transcript) ([]Asked, error) {
	read, err := versionsIn(transcript)
	if err != nil {
		return nil, err
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	all := []Asked{}
	for _, one := range a.asks {
		before := read.before(one.title, one.body)
		body, err := changes(before, one.body)
		if err != nil {
			return nil, err
		}
		all = append(all, Asked{one.at.Sub(epoch).Microseconds(), one.title, body, one.body, before, one.answer})
	}
	// Workers that ask at the same time do so in any order.
	slices.SortStableFunc(all, func(one, two Asked) int {
		return cmp.Or(cmp.Compare(one.At, two.At), cmp.Compare(one.Request, two.Request))
	})
	return all, nil
}

// titleOf names a request as the simulator does (`update replicasets default/web-1 status`), and gives its resource.
func titleOf(request *http.Request) (title string, resource schema.GroupVersionResource) {
	parts := strings.Split(strings.Trim(request.URL.Path, "/"), "/")
	if parts[0] == "apis" {
		resource.Group, parts = parts[1], parts[1:]
	}
	resource.Version, parts = parts[1], parts[2:]
	namespace := ""
	if parts[0] == "namespaces" && len(parts) > 2 {
		namespace, parts = parts[1], parts[2:]
	}
	resource.Resource = parts[0]
	parts = append(parts, "", "")[1:3]
	words := []string{verbs[request.Method], resource.Resource, strings.Trim(namespace+"/"+parts[0], "/"), parts[1]}
	return strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), " "), resource
}

func responseTo(request *http.Request, answer answer) *http.Response {
	return &http.Response{
		StatusCode: answer.code,
		Header:     http.Header{"Content-Type": {"application/json"}},
		Body:       io.NopCloser(bytes.NewReader(answer.body)),
		Request:    request,
	}
}
