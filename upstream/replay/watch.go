package replay

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
)

// feed is what the informer of one resource gets.
type feed struct {
	objects map[string]json.RawMessage
	// version is that of the latest list after the first, or 0.
	version int
	// watch is nil while none is open.
	watch *io.PipeWriter
	// listed is closed when the list that follows a broken watch may be read.
	listed chan struct{}
}

// feedOf needs the mutex.
func (a *api) feedOf(resource string) *feed {
	if a.feeds[resource] == nil {
		a.feeds[resource] = &feed{objects: map[string]json.RawMessage{}}
	}
	return a.feeds[resource]
}

// list adds an object to a first list.
func (a *api) list(change *Change) {
	a.send("ADDED", change)
	version, _ := strconv.Atoi(versionOf(change.Now))
	a.version = max(a.version, version)
}

// watch opens a watch that begins with a list (sendInitialEvents), as reflectors ask since 1.35.
func (a *api) watch(request *http.Request, resource schema.GroupVersionResource) (*http.Response, error) {
	a.mutex.Lock()
	feed := a.feedOf(resource.Resource)
	listed := feed.listed
	a.mutex.Unlock()
	if listed != nil {
		select {
		case <-listed:
		case <-request.Context().Done():
			return nil, request.Context().Err()
		}
	}
	reader, writer := io.Pipe()
	a.mutex.Lock()
	defer a.mutex.Unlock()
	feed.watch = writer
	var first bytes.Buffer
	for _, name := range slices.Sorted(maps.Keys(feed.objects)) {
		first.Write(eventOf("ADDED", feed.objects[name]))
	}
	first.Write(eventOf("BOOKMARK", bookmarkOf(resource, max(a.version, feed.version))))
	return &http.Response{
		StatusCode: http.StatusOK,
		Header:     http.Header{"Content-Type": {"application/json"}},
		Body: struct {
			io.Reader
			io.Closer
		}{io.MultiReader(&first, reader), reader},
		Request: request,
	}, nil
}

// send changes an object, and tells the watch of its resource if one is open.
func (a *api) send(kind string, change *Change) {
	a.mutex.Lock()
	feed := a.feedOf(change.resource())
	feed.objects[change.Of] = change.Now
	if kind == "DELETED" {
		delete(feed.objects, change.Of)
	}
	watch := feed.watch
	a.mutex.Unlock()
	if watch != nil {
		watch.Write(eventOf(kind, change.Now))
	}
}

// expired is how an API server that has restarted ends a watch from an older version.
const expired = `{"apiVersion":"v1","kind":"Status","status":"Failure","reason":"Expired","code":410,"message":"too old resource version"}`

// breakWatch makes the informer of a resource ask for a new list, which it gets with relist.
func (a *api) breakWatch(resource string) {
	a.mutex.Lock()
	feed := a.feedOf(resource)
	watch := feed.watch
	feed.watch, feed.listed = nil, make(chan struct{})
	a.mutex.Unlock()
	if watch != nil {
		watch.Write(eventOf("ERROR", json.RawMessage(expired)))
	}
}

func (a *api) relist(resource, version string) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	feed := a.feedOf(resource)
	feed.version, _ = strconv.Atoi(version)
	close(feed.listed)
}

func eventOf(kind string, object json.RawMessage) []byte {
	return fmt.Appendf(nil, `{"type":%q,"object":%s}`+"\n", kind, object)
}

// kinds has the kind of each resource of client-go's scheme: `pods` are of v1, Pod.
var kinds = sync.OnceValue(func() map[schema.GroupVersionResource]schema.GroupVersionKind {
	kinds := map[schema.GroupVersionResource]schema.GroupVersionKind{}
	for kind := range scheme.Scheme.AllKnownTypes() {
		plural, _ := meta.UnsafeGuessKindToResource(kind)
		kinds[plural] = kind
	}
	return kinds
})

// bookmarkOf ends the first list of a watch.
func bookmarkOf(resource schema.GroupVersionResource, version int) json.RawMessage {
	apiVersion, kind := kinds()[resource].ToAPIVersionAndKind()
	return fmt.Appendf(nil, `{"apiVersion":%q,"kind":%q,"metadata":{"resourceVersion":"%d","annotations":{"k8s.io/initial-events-end":"true"}}}`,
		apiVersion, kind, version)
}
