package controllers

import (
	"context"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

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
	onFake(t, func(ctx context.Context, c fakeCluster) {
		t, client, store, must := c.t, c.client, c.store, c.must
		jobWatch := c.breakableWatch(jobs)
		must(store.Create(jobs, importJob("first"), "default"))
		must(runJob(ctx, replay.Setup{Factory: c.factory, Client: client}))
		time.Sleep(10 * time.Second)

		jobWatch.isSilent.Store(breaks)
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
		if breaks {
			jobWatch.expire()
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
