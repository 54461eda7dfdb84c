package controllers

import (
	"context"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kubernetes/pkg/controller/replication"
)

var replicationControllers = v1.SchemeGroupVersion.WithResource("replicationcontrollers")

// firstPod says how a ReplicationController gets and loses its first pod. It creates or adopts the pod. With one replica,
// a user deletes the pod. With none, the controller deletes it, and is scaled to one replica later.
type firstPod struct {
	replicas  int32
	isAdopted bool
}

// This controller wraps that of ReplicaSets, but does not wait for its cache to show its own writes. It adopts a pod
// again where the other waits, so it cannot follow the other's transcripts.
func TestReplicationController(t *testing.T) {
	for name, start := range map[string]firstPod{
		"pod-never-seen":          {replicas: 1},
		"adopted-pod-never-seen":  {replicas: 0, isAdopted: true},
		"adopted-pod-lost-unseen": {replicas: 1, isAdopted: true},
	} {
		t.Run(name, func(t *testing.T) {
			if count, _ := podsOfAReplicationController(t, start, false); count != 1 {
				t.Errorf("with a working watch, there are %d pods", count)
			}
			if count, touched := podsOfAReplicationController(t, start, true); count != 0 || touched != 1 {
				t.Errorf("with a broken watch, there are %d pods, and %d after one more change", count, touched)
			}
		})
	}
}

// podsOfAReplicationController counts the pods of a ReplicationController with one replica, an hour after its first pod
// was deleted, and again after it gets an annotation. With `breaks`, the controller's watch of pods delivers nothing
// meanwhile, and then expires.
func podsOfAReplicationController(t *testing.T, start firstPod, breaks bool) (count, touched int) {
	onFake(t, func(ctx context.Context, c fakeCluster) {
		countAfter := func(wait time.Duration) int {
			time.Sleep(wait)
			list, err := c.client.CoreV1().Pods("default").List(ctx, metav1.ListOptions{})
			c.must(err)
			return len(list.Items)
		}
		change := func(edit func(*v1.ReplicationController)) {
			stored, err := c.store.Get(replicationControllers, "default", "web")
			c.must(err)
			edit(stored.(*v1.ReplicationController))
			c.must(c.store.Update(replicationControllers, stored, "default"))
		}
		labels := map[string]string{"app": "web"}
		web := &v1.ReplicationController{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "web", UID: "web-uid", Generation: 1},
			Spec: v1.ReplicationControllerSpec{
				Replicas: new(start.replicas),
				Selector: labels,
				Template: &v1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}},
			},
		}
		name := "web-1"
		if start.isAdopted {
			name = readyPod().Name
			c.must(c.store.Create(pods, readyPod(), "default"))
		}
		podWatch := c.breakableWatch(pods)
		core := c.factory.Core().V1()
		controller := replication.NewReplicationManager(ctx, core.Pods(), core.ReplicationControllers(), c.client, replication.BurstReplicas)
		c.factory.Start(ctx.Done())
		go controller.Run(ctx, 5)
		time.Sleep(10 * time.Second)

		podWatch.isSilent.Store(breaks)
		c.must(c.store.Create(replicationControllers, web, "default"))
		if left := countAfter(time.Second); left != int(*web.Spec.Replicas) {
			c.t.Fatalf("the controller has not scaled: there are %d pods", left)
		}
		if start.replicas == 1 {
			c.must(c.store.Delete(pods, "default", name))
		}
		time.Sleep(20 * time.Second)
		if breaks {
			podWatch.expire()
		}
		if start.replicas == 0 {
			time.Sleep(10 * time.Second)
			change(func(web *v1.ReplicationController) { web.Spec.Replicas, web.Generation = new(int32(1)), 2 })
		}
		count = countAfter(time.Hour)
		change(func(web *v1.ReplicationController) { web.Annotations = map[string]string{"touched": "yes"} })
		touched = countAfter(time.Minute)
		c.t.Logf("watch broken: %v; pods after an hour: %d; after one more change: %d", breaks, count, touched)
	})
	return count, touched
}
