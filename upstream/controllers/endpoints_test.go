package controllers

import (
	"context"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/watch"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/kubernetes/pkg/controller/endpoint"
)

var (
	endpoints = v1.SchemeGroupVersion.WithResource("endpoints")
	services  = v1.SchemeGroupVersion.WithResource("services")
)

// delays are the faults around the update that removes a pod from its Endpoints. Times count from that update.
type delays struct {
	// isLost makes the update time out after 2 s. It is stored all the same, after storedAfter.
	isLost      bool
	storedAfter time.Duration
	// cacheLag is how long the controller's watch of Endpoints holds its events back.
	cacheLag time.Duration
	// flaps is how often the pod leaves and comes back once more, from 7 s on.
	flaps int
}

// The first two cases are the controls. In every case, a change of the Service repairs the Endpoints at the latest.
func TestEndpointsIgnoreTheirOwnUpdate(t *testing.T) {
	for _, one := range []struct {
		name string
		delays
		// The pod is listed again in this minute. In minute 60, the Service changes.
		minute int
	}{
		{"no fault", delays{}, 0},
		{"timeout, stored at once", delays{isLost: true}, 0},
		{"timeout, stored after 4 s", delays{isLost: true, storedAfter: 4 * time.Second}, 60},
		{"timeout, stored at once, cache lags 4 s", delays{isLost: true, cacheLag: 4 * time.Second}, 60},
		{"cache lags 12 s", delays{cacheLag: 12 * time.Second}, 0},
		{"cache lags 12 s, 2 more events of the pod", delays{cacheLag: 12 * time.Second, flaps: 1}, 0},
		{"cache lags 12 s, 4 more events of the pod", delays{cacheLag: 12 * time.Second, flaps: 2}, 60},
	} {
		after := timeUntilListedAgain(t, one.delays)
		t.Logf("%s: listed again after %v", one.name, after)
		if int(after.Minutes()) != one.minute {
			t.Errorf("%s: the pod is not listed again in minute %d", one.name, one.minute)
		}
	}
}

// timeUntilListedAgain takes a ready pod out of its Service for a second, and gives the time from then to the last write
// of the Endpoints. That write must list the pod. The Service gets an annotation after an hour.
func timeUntilListedAgain(t *testing.T, delays delays) (after time.Duration) {
	onFake(t, func(ctx context.Context, c fakeCluster) {
		leavesAt := time.Now().Add(10 * time.Second)
		delayEndpoints(c, delays, leavesAt)
		service, pod := webService(map[string]string{"app": "web"}), readyPod()
		c.must(c.store.Create(services, service, "default"))
		c.must(c.store.Create(pods, pod, "default"))
		core := c.factory.Core().V1()
		controller := endpoint.NewEndpointController(ctx, core.Pods(), core.Services(), core.Endpoints(), c.client, 0)
		c.factory.Start(ctx.Done())
		go controller.Run(ctx, 5)

		time.Sleep(time.Until(leavesAt))
		writes, err := c.store.Watch(endpoints, "default")
		c.must(err)
		defer writes.Stop()
		listed := make(chan time.Duration, watch.DefaultChanSize)
		go func() {
			for write := range writes.ResultChan() {
				if subsets := write.Object.(*v1.Endpoints).Subsets; len(subsets) == 1 && len(subsets[0].Addresses) == 1 {
					listed <- time.Since(leavesAt)
				} else {
					listed <- -1
				}
			}
		}()
		flap := func() {
			for _, app := range []string{"other", "web"} {
				pod.Labels["app"] = app
				c.must(c.store.Update(pods, pod, "default"))
				time.Sleep(time.Second)
			}
		}
		flap()
		time.Sleep(5 * time.Second)
		for range delays.flaps {
			flap()
		}
		time.Sleep(time.Until(leavesAt.Add(time.Hour)))
		service.Annotations = map[string]string{"touched": "yes"}
		c.must(c.store.Update(services, service, "default"))
		time.Sleep(time.Minute)

		if len(listed) != 2 || <-listed >= 0 {
			c.t.Fatalf("%+v: the Endpoints do not lose the pod once and get it back once", delays)
		}
		if after = <-listed; after < 0 {
			c.t.Fatalf("%+v: the Endpoints do not get the pod back", delays)
		}
	})
	return after
}

// delayEndpoints injects the faults. The update that they concern is made at `from`.
func delayEndpoints(c fakeCluster, delays delays, from time.Time) {
	c.client.PrependWatchReactor("endpoints", func(action clienttesting.Action) (bool, watch.Interface, error) {
		events, err := c.store.Watch(endpoints, "", action.(clienttesting.WatchActionImpl).ListOptions)
		if err != nil {
			return true, nil, err
		}
		return true, watch.Filter(events, func(event watch.Event) (watch.Event, bool) {
			if !time.Now().Before(from) {
				time.Sleep(time.Until(from.Add(delays.cacheLag)))
			}
			return event, true
		}), nil
	})
	c.client.PrependReactor("update", "endpoints", func(action clienttesting.Action) (bool, runtime.Object, error) {
		if !delays.isLost || !time.Now().Equal(from) {
			return false, nil, nil
		}
		update := action.(clienttesting.UpdateAction).GetObject().(*v1.Endpoints)
		time.AfterFunc(delays.storedAfter, func() {
			// The fake does not compare versions. An API server would refuse the update after any other write.
			stored, err := c.store.Get(endpoints, "default", "web")
			if err != nil || stored.(*v1.Endpoints).ResourceVersion != update.ResourceVersion {
				c.t.Errorf("%+v: the late update has a conflict with %v (%v)", delays, stored, err)
			} else if err := c.store.Update(endpoints, update, "default"); err != nil {
				c.t.Error(err)
			}
		})
		time.Sleep(2 * time.Second)
		return true, nil, context.DeadlineExceeded
	})
}

func webService(selector map[string]string) *v1.Service {
	return &v1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "web", UID: "service-uid"},
		Spec: v1.ServiceSpec{
			Selector:   selector,
			ClusterIP:  "10.96.0.10",
			IPFamilies: []v1.IPFamily{v1.IPv4Protocol},
			Ports:      []v1.ServicePort{{Port: 80, TargetPort: intstr.FromInt32(80), Protocol: v1.ProtocolTCP}},
		},
	}
}

func readyPod() *v1.Pod {
	return &v1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "web", UID: "pod-uid", Labels: map[string]string{"app": "web"}},
		Spec:       v1.PodSpec{NodeName: "node-1"},
		Status: v1.PodStatus{
			Phase:      v1.PodRunning,
			PodIP:      "10.244.0.2",
			PodIPs:     []v1.PodIP{{IP: "10.244.0.2"}},
			Conditions: []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}},
		},
	}
}
