package controllers

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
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

	"seatrial/upstream/replay"
)

var jobs = batchv1.SchemeGroupVersion.WithResource("jobs")

// The real controller syncs the new Job a second later than the model's, so it cannot follow a transcript to its end.
func TestReplacedJobLeavesAFinalizer(t *testing.T) {
	for _, one := range []struct{ breaks, replaces, keeps bool }{
		{breaks: false, replaces: true, keeps: false},
		{breaks: true, replaces: false, keeps: false},
		{breaks: true, replaces: true, keeps: true},
	} {
		if left := finalizersOfADeletedJobsPod(t, one.breaks, one.replaces); (len(left) > 0) != one.keeps {
			t.Errorf("%+v: the pod has the finalizers %v", one, left)
		}
	}
}

// finalizersOfADeletedJobsPod deletes a Job and its pod, which stops, and looks at the pod an hour later. With `breaks`,
// the controller's watch of Jobs delivers nothing meanwhile, and then expires. With `replaces`, the Job is created again.
func finalizersOfADeletedJobsPod(t *testing.T, breaks, replaces bool) (finalizers []string) {
	// See replay.Follow.
	utilruntime.ErrorHandlers = nil
	synctest.Test(t, func(t *testing.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		client := fake.NewSimpleClientset()
		store := &versioned{ObjectTracker: client.Tracker(), writes: map[schema.GroupVersionResource]int{}}
		client.PrependReactor("*", "*", clienttesting.ObjectReaction(store))
		var isSilent atomic.Bool
		var open atomic.Pointer[watch.RaceFreeFakeWatcher]
		client.PrependWatchReactor("jobs", func(action clienttesting.Action) (bool, watch.Interface, error) {
			events, err := store.Watch(jobs, "", action.(clienttesting.WatchActionImpl).ListOptions)
			if err != nil {
				return true, nil, err
			}
			open.Store(events.(*watch.RaceFreeFakeWatcher))
			return true, watch.Filter(events, func(event watch.Event) (watch.Event, bool) { return event, !isSilent.Load() }), nil
		})
		factory := informers.NewSharedInformerFactory(client, 0)
		defer factory.Shutdown()
		defer cancel()
		must(store.Create(jobs, importJob("first"), "default"))
		must(runJob(ctx, replay.Setup{Factory: factory, Client: client}))
		time.Sleep(10 * time.Second)

		isSilent.Store(breaks)
		must(store.Delete(jobs, "default", "import"))
		if replaces {
			must(store.Create(jobs, importJob("second"), "default"))
		}
		time.Sleep(time.Second)
		pod, err := client.CoreV1().Pods("default").Get(ctx, "import-1", metav1.GetOptions{})
		must(err)
		pod.DeletionTimestamp, pod.Status.Phase = new(metav1.Now()), v1.PodFailed
		must(store.Update(pods, pod, "default"))
		time.Sleep(5 * time.Second)
		isSilent.Store(false)
		if breaks {
			open.Load().Error(&errors.NewResourceExpired("too old resource version").ErrStatus)
		}
		time.Sleep(time.Hour)

		all, err := client.CoreV1().Pods("default").List(ctx, metav1.ListOptions{LabelSelector: batchv1.ControllerUidLabel + "=second"})
		must(err)
		pod, err = client.CoreV1().Pods("default").Get(ctx, "import-1", metav1.GetOptions{})
		must(err)
		finalizers = pod.Finalizers
		t.Logf("watch broken: %v; Job created again: %v; pods of the new Job: %d; finalizers of the old pod: %v", breaks, replaces, len(all.Items), finalizers)
		if replaces && len(all.Items) != 1 {
			t.Error("the controller does not run the new Job")
		}
	})
	return finalizers
}

func importJob(uid types.UID) *batchv1.Job {
	job := indexedJob(nil)
	job.ObjectMeta = metav1.ObjectMeta{Namespace: "default", Name: "import", UID: uid, Generation: 1}
	job.Spec.CompletionMode = new(batchv1.NonIndexedCompletion)
	labels := map[string]string{batchv1.ControllerUidLabel: string(uid)}
	job.Spec.Selector.MatchLabels, job.Spec.Template.Labels = labels, labels
	return job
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
	if stored.(metav1.Object).GetUID() != meta.GetUID() {
		return errors.NewConflict(resource.GroupResource(), meta.GetName(), fmt.Errorf("the object has another UID"))
	}
	v.stamp(resource, object)
	return v.ObjectTracker.Update(resource, object, namespace)
}

func (v *versioned) Patch(resource schema.GroupVersionResource, object runtime.Object, namespace string, _ ...metav1.PatchOptions) error {
	return v.Update(resource, object, namespace)
}
