// Package apiserver runs the registry and the storage layer of kube-apiserver, on one key in memory instead of etcd.
package apiserver

import (
	"context"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	etcd "go.etcd.io/etcd/client/v3/kubernetes"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/core"
	_ "k8s.io/kubernetes/pkg/apis/core/install"
	configmaps "k8s.io/kubernetes/pkg/registry/core/configmap/storage"
)

// kubernetes#77988
func TestFinalizerAddedDuringADeletion(t *testing.T) {
	if !isKept(t, false) {
		t.Error("a finalizer that is added before the deletion does not keep the object")
	}
	if isKept(t, true) {
		t.Error("a finalizer that is added during the deletion keeps the object")
	}
}

// isKept deletes a ConfigMap and adds a finalizer to it: before the request, or just before its transaction.
func isKept(t *testing.T, isDuring bool) bool {
	ctx := request.WithNamespace(t.Context(), metav1.NamespaceDefault)
	key := &oneKey{}
	registry := registryOn(t, key)
	created, err := registry.Create(ctx, &core.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "settings"}}, nil, &metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	addFinalizer := func() {
		held := created.(*core.ConfigMap).DeepCopy()
		held.Finalizers = []string{"example.com/hold"}
		if _, _, err := registry.Update(ctx, held.Name, rest.DefaultUpdatedObjectInfo(held), nil, nil, false, &metav1.UpdateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	if isDuring {
		key.beforeDelete = addFinalizer
	} else {
		addFinalizer()
	}
	if _, _, err := registry.Delete(ctx, "settings", rest.ValidateAllObjectFunc, &metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	if key.beforeDelete != nil {
		t.Fatal("the finalizer was not added")
	}
	_, err = registry.Get(ctx, "settings", &metav1.GetOptions{})
	if err != nil && !errors.IsNotFound(err) {
		t.Fatal(err)
	}
	return err == nil
}

func registryOn(t *testing.T, key *oneKey) *configmaps.REST {
	codec, versioner := legacyscheme.Codecs.LegacyCodec(v1.SchemeGroupVersion), storage.APIObjectVersioner{}
	registry, err := configmaps.NewREST(generic.RESTOptions{
		StorageConfig:  (&storagebackend.Config{Codec: codec}).ForResource(core.Resource("configmaps")),
		ResourcePrefix: "configmaps",
		Decorator: func(config *storagebackend.ConfigForResource, prefix string, _ func(runtime.Object) (string, error),
			newObject, newList func() runtime.Object, _ storage.AttrFunc, _ storage.IndexerFuncs, _ *cache.Indexers,
		) (storage.Interface, factory.DestroyFunc, error) {
			client := &etcd.Client{Client: clientv3.NewCtxClient(t.Context()), Kubernetes: key}
			store, err := etcd3.New(client, nil, codec, newObject, newList, "/registry", prefix, config.GroupResource,
				identity.NewEncryptCheckTransformer(), etcd3.NewDefaultLeaseManagerConfig(), etcd3.NewDefaultDecoder(codec, versioner), versioner)
			return store, func() {}, err
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return registry
}

// oneKey has etcd's transactions, which compare the revision of a key's last change.
type oneKey struct {
	etcd.Interface
	stored   *mvccpb.KeyValue
	revision int64
	// beforeDelete is called once.
	beforeDelete func()
}

func (k *oneKey) Get(context.Context, string, etcd.GetOptions) (etcd.GetResponse, error) {
	return etcd.GetResponse{KV: k.stored, Revision: k.revision}, nil
}

func (k *oneKey) OptimisticPut(_ context.Context, key string, value []byte, expected int64, _ etcd.PutOptions) (etcd.PutResponse, error) {
	if !k.isAt(expected) {
		return etcd.PutResponse{KV: k.stored, Revision: k.revision}, nil
	}
	k.revision++
	k.stored = &mvccpb.KeyValue{Key: []byte(key), Value: value, ModRevision: k.revision}
	return etcd.PutResponse{Succeeded: true, Revision: k.revision}, nil
}

func (k *oneKey) OptimisticDelete(_ context.Context, _ string, expected int64, _ etcd.DeleteOptions) (etcd.DeleteResponse, error) {
	if before := k.beforeDelete; before != nil {
		k.beforeDelete = nil
		before()
	}
	if !k.isAt(expected) {
		return etcd.DeleteResponse{KV: k.stored, Revision: k.revision}, nil
	}
	k.revision++
	k.stored = nil
	return etcd.DeleteResponse{Succeeded: true, Revision: k.revision}, nil
}

func (k *oneKey) isAt(revision int64) bool {
	if k.stored == nil {
		return revision == 0
	}
	return k.stored.ModRevision == revision
}
