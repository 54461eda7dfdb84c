package controllers

import (
	"context"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/endpoint"
	"k8s.io/kubernetes/pkg/controller/serviceaccount"
)

// keeper is a controller that keeps one object in the namespace `default` for an owner.
type keeper struct {
	resource, ownerResource schema.GroupVersionResource
	name                    string
	owner                   runtime.Object
	new                     func(ctx context.Context, c fakeCluster) (run func(ctx context.Context, workers int))
}

var keepers = []keeper{
	{
		resource:      endpoints,
		name:          "web",
		ownerResource: services,
		owner:         webService(map[string]string{"app": "web"}),
		new: func(ctx context.Context, c fakeCluster) func(context.Context, int) {
			core := c.factory.Core().V1()
			return endpoint.NewEndpointController(ctx, core.Pods(), core.Services(), core.Endpoints(), c.client, 0).Run
		},
	},
	{
		resource:      v1.SchemeGroupVersion.WithResource("serviceaccounts"),
		name:          "default",
		ownerResource: v1.SchemeGroupVersion.WithResource("namespaces"),
		owner:         &v1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Status: v1.NamespaceStatus{Phase: v1.NamespaceActive}},
		new: func(ctx context.Context, c fakeCluster) func(context.Context, int) {
			core, options := c.factory.Core().V1(), serviceaccount.DefaultServiceAccountsControllerOptions()
			controller, err := serviceaccount.NewServiceAccountsController(klog.FromContext(ctx), core.ServiceAccounts(), core.Namespaces(), c.client, options)
			c.must(err)
			return controller.Run
		},
	},
}

// The first and the last case are the controls. In every case, a change of the owner brings the object back at the latest.
func TestGoneBeforeItWasSeen(t *testing.T) {
	for _, keeper := range keepers {
		t.Run(keeper.resource.Resource, func(t *testing.T) {
			for _, one := range []struct {
				name                        string
				breaks, listsOwners, isBack bool
			}{
				{"working watch", false, false, true},
				{"broken watch", true, false, false},
				{"broken watch, then a new list of owners", true, true, true},
			} {
				isBack, touched := keeper.afterADeletion(t, one.breaks, one.listsOwners)
				t.Logf("%s: back after an hour: %v; after one more change: %v", one.name, isBack, touched)
				if isBack != one.isBack || !touched {
					t.Errorf("%s: expected %v, and then true", one.name, one.isBack)
				}
			}
		})
	}
}

// afterADeletion deletes the object a second after its creation. It tells whether the object is back an hour later, and
// after its owner then gets an annotation. With `breaks`, the controller's watch of the object delivers nothing meanwhile,
// and then expires. With `listsOwners`, the watch of owners expires after that.
func (k keeper) afterADeletion(t *testing.T, breaks, listsOwners bool) (isBack, touched bool) {
	onFake(t, func(ctx context.Context, c fakeCluster) {
		existsAfter := func(wait time.Duration) bool {
			time.Sleep(wait)
			_, err := c.store.Get(k.resource, "default", k.name)
			return err == nil
		}
		objectWatch, ownerWatch := c.breakableWatch(k.resource), c.breakableWatch(k.ownerResource)
		run := k.new(ctx, c)
		c.factory.Start(ctx.Done())
		go run(ctx, 1)
		time.Sleep(10 * time.Second)

		objectWatch.isSilent.Store(breaks)
		owner := k.owner.DeepCopyObject()
		meta := owner.(metav1.Object)
		c.must(c.store.Create(k.ownerResource, owner, meta.GetNamespace()))
		time.Sleep(time.Second)
		c.must(c.store.Delete(k.resource, "default", k.name))
		time.Sleep(20 * time.Second)
		if breaks {
			objectWatch.expire()
		}
		time.Sleep(10 * time.Second)
		if listsOwners {
			ownerWatch.expire()
		}
		isBack = existsAfter(time.Hour)
		meta.SetAnnotations(map[string]string{"touched": "yes"})
		c.must(c.store.Update(k.ownerResource, owner, meta.GetNamespace()))
		touched = existsAfter(time.Minute)
	})
	return isBack, touched
}
