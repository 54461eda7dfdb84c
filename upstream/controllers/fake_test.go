package controllers

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
)

// fakeCluster is client-go's fake with a versioned store. Writes to the store bypass the client's reactors.
type fakeCluster struct {
	t       *testing.T
	client  *fake.Clientset
	store   *versioned
	factory informers.SharedInformerFactory
}

func (c fakeCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// onFake runs a test in virtual time on an empty fake. The context ends with the test.
func onFake(t *testing.T, test func(ctx context.Context, c fakeCluster)) {
	// See replay.Follow.
	utilruntime.ErrorHandlers = nil
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		client := fake.NewSimpleClientset()
		store := &versioned{ObjectTracker: client.Tracker(), writes: map[schema.GroupVersionResource]int{}}
		client.PrependReactor("*", "*", clienttesting.ObjectReaction(store))
		factory := informers.NewSharedInformerFactory(client, 0)
		defer factory.Shutdown()
		defer cancel()
		test(ctx, fakeCluster{t, client, store, factory})
	})
}

// breakable is an informer's watch. It drops its events while it is silent.
type breakable struct {
	isSilent atomic.Bool
	open     atomic.Pointer[watch.RaceFreeFakeWatcher]
}

// breakableWatch must be called before the informers start.
func (c fakeCluster) breakableWatch(resource schema.GroupVersionResource) *breakable {
	b := &breakable{}
	c.client.PrependWatchReactor(resource.Resource, func(action clienttesting.Action) (bool, watch.Interface, error) {
		events, err := c.store.Watch(resource, "", action.(clienttesting.WatchActionImpl).ListOptions)
		if err != nil {
			return true, nil, err
		}
		b.open.Store(events.(*watch.RaceFreeFakeWatcher))
		return true, watch.Filter(events, func(event watch.Event) (watch.Event, bool) { return event, !b.isSilent.Load() }), nil
	})
	return b
}

// expire makes the informer list again.
func (b *breakable) expire() {
	b.isSilent.Store(false)
	b.open.Load().Error(&errors.NewResourceExpired("too old resource version").ErrStatus)
}

// versioned adds to the fake's store what the controller needs of an API server: generated names, UIDs, a version for
// each write, and a conflict for an update of an object that has been replaced.
type versioned struct {
	clienttesting.ObjectTracker
	mutex  sync.Mutex
	writes map[schema.GroupVersionResource]int
}

// stamp gives the version that the fake's next list has. Those begin with 1.
func (v *versioned) stamp(resource schema.GroupVersionResource, object runtime.Object) (write int) {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	v.writes[resource]++
	object.(metav1.Object).SetResourceVersion(strconv.Itoa(v.writes[resource] + 1))
	return v.writes[resource]
}

func (v *versioned) Create(resource schema.GroupVersionResource, object runtime.Object, namespace string, _ ...metav1.CreateOptions) error {
	write := v.stamp(resource, object)
	if meta := object.(metav1.Object); meta.GetName() == "" {
		meta.SetNamespace(namespace)
		meta.SetName(meta.GetGenerateName() + strconv.Itoa(write))
		meta.SetUID(types.UID(meta.GetName()))
	}
	return v.ObjectTracker.Create(resource, object, namespace)
}

func (v *versioned) Update(resource schema.GroupVersionResource, object runtime.Object, namespace string, _ ...metav1.UpdateOptions) error {
	meta := object.(metav1.Object)
	stored, err := v.Get(resource, namespace, meta.GetName())
	if err != nil {
		return err
	}
	// An update without a UID has no precondition.
	if meta.GetUID() == "" {
		meta.SetUID(stored.(metav1.Object).GetUID())
	}
	if stored.(metav1.Object).GetUID() != meta.GetUID() {
		return errors.NewConflict(resource.GroupResource(), meta.GetName(), fmt.Errorf("the object has another UID"))
	}
	v.stamp(resource, object)
	return v.ObjectTracker.Update(resource, object, namespace)
}

func (v *versioned) Patch(resource schema.GroupVersionResource, object runtime.Object, namespace string, _ ...metav1.PatchOptions) error {
	return v.Update(resource, object, namespace)
}
