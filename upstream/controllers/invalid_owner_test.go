package controllers

import (
	"context"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	metadatafake "k8s.io/client-go/metadata/fake"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/controller-manager/pkg/informerfactory"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
)

// A part is a cluster-scoped custom resource, so that the collector watches and writes it through one fake.
var parts = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "parts"}

// The first case is the control.
func TestInvalidOwnerRemoved(t *testing.T) {
	for _, isRemovedLate := range []bool{false, true} {
		stays := staysWithoutItsOwner(t, isRemovedLate)
		t.Logf("invalid reference removed after the owner's deletion: %v; the dependent stays for a day: %v", isRemovedLate, stays)
		if stays != isRemovedLate {
			t.Errorf("expected %v", isRemovedLate)
		}
	}
}

// staysWithoutItsOwner deletes the owner of a part, and removes the part's reference to a ConfigMap before or after that.
func staysWithoutItsOwner(t *testing.T, isRemovedLate bool) (stays bool) {
	onFake(t, func(ctx context.Context, c fakeCluster) {
		scheme := metadatafake.NewTestScheme()
		c.must(metav1.AddMetaToScheme(scheme))
		client := metadatafake.NewSimpleMetadataClient(scheme)
		store := client.Tracker()
		mapper := meta.NewDefaultRESTMapper(nil)
		mapper.Add(parts.GroupVersion().WithKind("Part"), meta.RESTScopeRoot)
		mapper.Add(schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}, meta.RESTScopeNamespace)
		informers := informerfactory.NewInformerFactory(c.factory, metadatainformer.NewSharedInformerFactory(client, 0))
		started := make(chan struct{})
		close(started)
		collector, err := garbagecollector.NewGarbageCollector(ctx, c.client, client, fixedMapper{mapper}, nil, informers, started)
		c.must(err)
		go collector.Run(ctx, 2, 30*time.Second)
		go collector.Sync(ctx, onlyParts{}, 30*time.Second)
		time.Sleep(10 * time.Second)

		valid := metav1.OwnerReference{APIVersion: "example.com/v1", Kind: "Part", Name: "owner", UID: "owner"}
		invalid := metav1.OwnerReference{APIVersion: "v1", Kind: "ConfigMap", Name: "settings", UID: "settings"}
		c.must(store.Create(parts, part("owner"), ""))
		c.must(store.Create(parts, part("dependent", valid, invalid), ""))
		steps := []func() error{
			func() error { return store.Update(parts, part("dependent", valid), "") },
			func() error { return store.Delete(parts, "", "owner") },
		}
		if isRemovedLate {
			steps[0], steps[1] = steps[1], steps[0]
		}
		for _, step := range steps {
			time.Sleep(time.Second)
			c.must(step())
		}
		time.Sleep(24 * time.Hour)
		_, err = store.Get(parts, "", "dependent")
		stays = !apierrors.IsNotFound(err)
	})
	return stays
}

func part(name string, owners ...metav1.OwnerReference) *metav1.PartialObjectMetadata {
	return &metav1.PartialObjectMetadata{
		TypeMeta:   metav1.TypeMeta{APIVersion: "example.com/v1", Kind: "Part"},
		ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name), OwnerReferences: owners},
	}
}

// onlyParts is the discovery of a cluster with no other resource.
type onlyParts struct {
	discovery.ServerResourcesInterface
}

func (onlyParts) ServerPreferredResources() ([]*metav1.APIResourceList, error) {
	resource := metav1.APIResource{Name: parts.Resource, Kind: "Part", Verbs: allVerbs}
	return []*metav1.APIResourceList{{GroupVersion: "example.com/v1", APIResources: []metav1.APIResource{resource}}}, nil
}
