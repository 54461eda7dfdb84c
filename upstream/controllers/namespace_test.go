package controllers

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	metadatafake "k8s.io/client-go/metadata/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/kubernetes/pkg/controller/namespace"

	"seatrial/upstream/replay"
)

var pods = v1.SchemeGroupVersion.WithResource("pods")

// Two controllers wait for each other, and a transcript has only one.
func TestIndexedJobHoldsItsNamespace(t *testing.T) {
	if !isFinalizedWithinAnHour(t, nil) {
		t.Error("without backoffLimitPerIndex, the namespace stays")
	}
	if isFinalizedWithinAnHour(t, new(int32(1))) {
		t.Error("with backoffLimitPerIndex, the namespace goes")
	}
}

// isFinalizedWithinAnHour deletes a namespace in which an Indexed Job has a running pod. The pod fails when it is stopped.
func isFinalizedWithinAnHour(t *testing.T, backoffLimitPerIndex *int32) (isFinalized bool) {
	// See replay.Follow.
	utilruntime.ErrorHandlers = nil
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		reports := &v1.Namespace{
			ObjectMeta: metav1.ObjectMeta{Name: "reports"},
			Spec:       v1.NamespaceSpec{Finalizers: []v1.FinalizerName{v1.FinalizerKubernetes}},
		}
		client := fake.NewSimpleClientset(reports, indexedJob(backoffLimitPerIndex))
		admitOnePod(client)
		contents := contentsOf(client)
		factory := informers.NewSharedInformerFactory(client, 0)
		namespaces := namespace.NewNamespaceController(ctx, client, contents, discoverPodsAndJobs, factory.Core().V1().Namespaces(), 5*time.Minute, v1.FinalizerKubernetes)
		defer factory.Shutdown()
		defer cancel()
		if err := runJob(ctx, replay.Setup{Factory: factory, Client: client}); err != nil {
			t.Fatal(err)
		}
		go namespaces.Run(ctx, 10)

		time.Sleep(10 * time.Second)
		reports.DeletionTimestamp = new(metav1.Now())
		if _, err := client.CoreV1().Namespaces().Update(ctx, reports, metav1.UpdateOptions{}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)

		isFinalized = slices.ContainsFunc(client.Actions(), func(action clienttesting.Action) bool { return action.GetSubresource() == "finalize" })
		deletesJobs := slices.ContainsFunc(contents.Actions(), func(action clienttesting.Action) bool { return action.Matches("delete-collection", "jobs") })
		pod, err := client.CoreV1().Pods("reports").Get(ctx, "report-0", metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("backoffLimitPerIndex set: %v; pod %s with finalizers %v; Jobs deleted: %v; namespace finalized: %v",
			backoffLimitPerIndex != nil, pod.Status.Phase, pod.Finalizers, deletesJobs, isFinalized)
	})
	return isFinalized
}

func indexedJob(backoffLimitPerIndex *int32) *batchv1.Job {
	labels := map[string]string{batchv1.ControllerUidLabel: "job-uid"}
	return &batchv1.Job{
		ObjectMeta: metav1.ObjectMeta{Namespace: "reports", Name: "report", UID: "job-uid"},
		Spec: batchv1.JobSpec{
			CompletionMode:       new(batchv1.IndexedCompletion),
			Completions:          new(int32(1)),
			Parallelism:          new(int32(1)),
			BackoffLimit:         new(int32(6)),
			BackoffLimitPerIndex: backoffLimitPerIndex,
			PodReplacementPolicy: new(batchv1.TerminatingOrFailed),
			Selector:             &metav1.LabelSelector{MatchLabels: labels},
			Template: v1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       v1.PodSpec{RestartPolicy: v1.RestartPolicyNever, Containers: []v1.Container{{Name: "main", Image: "job:v1"}}},
			},
		},
	}
}

// admitOnePod runs the first pod. Later ones are refused as by the admission plugin NamespaceLifecycle.
func admitOnePod(client *fake.Clientset) {
	isFirst := true
	client.PrependReactor("create", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
		if !isFirst {
			refusal := errors.NewForbidden(pods.GroupResource(), "", fmt.Errorf("the namespace is being terminated"))
			refusal.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: v1.NamespaceTerminatingCause}}
			return true, nil, refusal
		}
		isFirst = false
		pod := action.(clienttesting.CreateAction).GetObject().(*v1.Pod)
		pod.Namespace, pod.Name, pod.UID, pod.Status.Phase = "reports", "report-0", "pod-uid", v1.PodRunning
		return true, pod, client.Tracker().Add(pod)
	})
}

// contentsOf is the namespace controller's view of that pod. When it is deleted, it fails at once, and is listed as long as
// it has finalizers.
func contentsOf(client *fake.Clientset) *metadatafake.FakeMetadataClient {
	scheme := runtime.NewScheme()
	metav1.AddMetaToScheme(scheme)
	contents := metadatafake.NewSimpleMetadataClient(scheme)
	contents.PrependReactor("*", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
		stored, err := client.Tracker().Get(pods, "reports", "report-0")
		if err != nil {
			return true, nil, err
		}
		pod, list := stored.(*v1.Pod), &metav1.List{}
		if action.GetVerb() == "delete-collection" && pod.DeletionTimestamp == nil {
			pod.DeletionTimestamp, pod.Status.Phase, pod.ResourceVersion = new(metav1.Now()), v1.PodFailed, "2"
			err = client.Tracker().Update(pods, pod, pod.Namespace)
		}
		if len(pod.Finalizers) > 0 {
			list.Items = []runtime.RawExtension{{Object: &metav1.PartialObjectMetadata{ObjectMeta: pod.ObjectMeta}}}
		}
		return true, list, err
	})
	return contents
}

func discoverPodsAndJobs() ([]*metav1.APIResourceList, error) {
	return []*metav1.APIResourceList{
		{GroupVersion: "v1", APIResources: []metav1.APIResource{{Name: "pods", Namespaced: true, Verbs: allVerbs}}},
		{GroupVersion: "batch/v1", APIResources: []metav1.APIResource{{Name: "jobs", Namespaced: true, Verbs: allVerbs}}},
	}, nil
}
