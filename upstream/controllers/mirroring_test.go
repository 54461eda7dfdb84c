package controllers

import (
	"context"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/kubernetes/pkg/controller/endpointslicemirroring"
)

var endpointSlices = discoveryv1.SchemeGroupVersion.WithResource("endpointslices")

// The mirroring controller has the tracker of the EndpointSlice controller: see TestSliceGoneBeforeItsAnswer.
func TestMirroredSliceGoneBeforeItIsRecordedOrSeen(t *testing.T) {
	if mirrored := slicesAfterADeletion(t, 0, false); len(mirrored) != 1 || mirrored[0].Endpoints[0].Addresses[0] != "10.0.0.2" {
		t.Errorf("with the answer in time, the slices are %v", mirrored)
	}
	if mirrored := slicesAfterADeletion(t, 2*time.Second, false); len(mirrored) != 0 {
		t.Errorf("with a late answer, the slices are %v", mirrored)
	}
	if mirrored := slicesAfterADeletion(t, 0, true); len(mirrored) != 0 {
		t.Errorf("with a broken watch, the slices are %v", mirrored)
	}
}

// slicesAfterADeletion deletes the first mirrored slice of a Service about a second after its creation, which is
// answered after `answerDelay`. With `breaks`, the controller's watch of slices delivers nothing meanwhile, and then
// expires. The Endpoints get another address after half an hour. It gives the slices an hour later.
func slicesAfterADeletion(t *testing.T, answerDelay time.Duration, breaks bool) (mirrored []discoveryv1.EndpointSlice) {
	onFake(t, func(ctx context.Context, c fakeCluster) {
		creations := 0
		c.client.PrependReactor("create", "endpointslices", func(action clienttesting.Action) (bool, runtime.Object, error) {
			action.(clienttesting.CreateAction).GetObject().(metav1.Object).SetGeneration(1)
			handled, slice, err := clienttesting.ObjectReaction(c.store)(action)
			if creations++; creations == 1 {
				time.Sleep(answerDelay)
			}
			return handled, slice, err
		})
		manual := &v1.Endpoints{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "web", UID: "endpoints-uid"},
			Subsets: []v1.EndpointSubset{{
				Addresses: []v1.EndpointAddress{{IP: "10.0.0.1"}},
				Ports:     []v1.EndpointPort{{Port: 80, Protocol: v1.ProtocolTCP}},
			}},
		}
		c.must(c.store.Create(services, webService(nil), "default"))
		c.must(c.store.Create(endpoints, manual, "default"))
		sliceWatch := c.breakableWatch(endpointSlices)
		sliceWatch.isSilent.Store(breaks)
		core, discovery := c.factory.Core().V1(), c.factory.Discovery().V1()
		controller := endpointslicemirroring.NewController(ctx, core.Endpoints(), discovery.EndpointSlices(), core.Services(), 1000, c.client, 0)
		c.factory.Start(ctx.Done())
		go controller.Run(ctx, 5)

		time.Sleep(time.Second)
		c.must(c.store.Delete(endpointSlices, "default", "web-1"))
		time.Sleep(20 * time.Second)
		if breaks {
			sliceWatch.expire()
		}
		time.Sleep(30 * time.Minute)
		manual.Subsets[0].Addresses[0].IP = "10.0.0.2"
		c.must(c.store.Update(endpoints, manual, "default"))
		time.Sleep(time.Hour)

		list, err := c.client.DiscoveryV1().EndpointSlices("default").List(ctx, metav1.ListOptions{})
		c.must(err)
		mirrored = list.Items
		c.t.Logf("answer after %v; watch broken: %v; slices: %d", answerDelay, breaks, len(mirrored))
	})
	return mirrored
}
