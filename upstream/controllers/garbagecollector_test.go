package controllers

import (
	"context"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/controller-manager/pkg/informerfactory"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"

	"seatrial/upstream/replay"
)

var allVerbs = metav1.Verbs{"create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"}

// collectedKinds are those that the transcripts have.
var collectedKinds = []schema.GroupVersionKind{
	{Version: "v1", Kind: "ConfigMap"},
	{Version: "v1", Kind: "Secret"},
	{Version: "v1", Kind: "Pod"},
	{Version: "v1", Kind: "PersistentVolumeClaim"},
	{Group: "apps", Version: "v1", Kind: "StatefulSet"},
	{Group: "batch", Version: "v1", Kind: "Job"},
}

// collected is their discovery.
type collected struct {
	discovery.ServerResourcesInterface
}

func (collected) ServerPreferredResources() ([]*metav1.APIResourceList, error) {
	var lists []*metav1.APIResourceList
	for _, kind := range collectedKinds {
		plural, _ := meta.UnsafeGuessKindToResource(kind)
		resource := metav1.APIResource{Name: plural.Resource, Kind: kind.Kind, Namespaced: true, Verbs: allVerbs}
		lists = append(lists, &metav1.APIResourceList{GroupVersion: kind.GroupVersion().String(), APIResources: []metav1.APIResource{resource}})
	}
	return lists, nil
}

type fixedMapper struct{ meta.RESTMapper }

func (fixedMapper) Reset() {}

func runGarbageCollector(ctx context.Context, setup replay.Setup) error {
	mapper := meta.NewDefaultRESTMapper(nil)
	for _, kind := range collectedKinds {
		mapper.Add(kind, meta.RESTScopeNamespace)
	}
	informers := informerfactory.NewInformerFactory(setup.Factory, metadatainformer.NewSharedInformerFactory(setup.Metadata, 0))
	started := make(chan struct{})
	close(started)
	collector, err := garbagecollector.NewGarbageCollector(ctx, setup.Client, setup.Metadata, fixedMapper{mapper}, nil, informers, started)
	if err != nil {
		return err
	}
	go collector.Run(ctx, 20, 30*time.Second)
	go collector.Sync(ctx, collected{}, 30*time.Second)
	return nil
}

func TestGarbageCollector(t *testing.T) {
	replay.Test(t, "garbage-collector", runGarbageCollector)
}
