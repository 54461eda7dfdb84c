package controllers

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/volume/pvcprotection"

	"seatrial/upstream/replay"
)

// The other half of a transcript in which the collector waits for a claim to go: the claim waits for the pod. The model
// has no controller of its own for this.
func TestClaimWaitsForItsPod(t *testing.T) {
	transcript, err := replay.Read("../transcripts/garbage-collector-pod-waits-for-its-claim.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	pod, claim := &v1.Pod{}, &v1.PersistentVolumeClaim{}
	decoder := scheme.Codecs.UniversalDeserializer()
	if _, _, err := decoder.Decode(transcript.Last("pods default/db-1"), nil, pod); err != nil {
		t.Fatal(err)
	}
	if _, _, err := decoder.Decode(transcript.Last("persistentvolumeclaims default/data-db-1"), nil, claim); err != nil {
		t.Fatal(err)
	}
	if claim.DeletionTimestamp == nil {
		t.Fatal("the claim is not being deleted")
	}
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		client := fake.NewSimpleClientset(pod, claim)
		factory := informers.NewSharedInformerFactory(client, 0)
		core := factory.Core().V1()
		controller, err := pvcprotection.NewPVCProtectionController(klog.Background(), core.PersistentVolumeClaims(), core.Pods(), client)
		if err != nil {
			t.Fatal(err)
		}
		factory.Start(ctx.Done())
		defer factory.Shutdown()
		defer cancel()
		go controller.Run(ctx, 1)
		finalizersAfter := func(wait time.Duration) []string {
			time.Sleep(wait)
			stored, err := client.CoreV1().PersistentVolumeClaims("default").Get(ctx, claim.Name, metav1.GetOptions{})
			if err != nil {
				t.Fatal(err)
			}
			return stored.Finalizers
		}

		kept := finalizersAfter(time.Hour)
		t.Logf("pod %s with finalizers %v; claim with finalizers %v", pod.Status.Phase, pod.Finalizers, kept)
		if len(kept) == 0 {
			t.Error("the claim is released while its pod exists")
		}
		if err := client.CoreV1().Pods("default").Delete(ctx, pod.Name, metav1.DeleteOptions{}); err != nil {
			t.Fatal(err)
		}
		if left := finalizersAfter(time.Minute); len(left) > 0 {
			t.Errorf("without the pod, the claim has %v", left)
		}
	})
}
