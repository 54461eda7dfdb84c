package controllers

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/kubernetes/pkg/apis/core"
	conversion "k8s.io/kubernetes/pkg/apis/core/v1"
	"k8s.io/kubernetes/pkg/apis/core/validation"
	"k8s.io/kubernetes/pkg/controller/nodeipam/ipam"
)

var nodes = v1.SchemeGroupVersion.WithResource("nodes")

// The first two cases are the controls. In the second, the validation refuses the old patch.
func TestBlockOfAFormerLeader(t *testing.T) {
	for _, one := range []struct {
		name        string
		storedAfter time.Duration
		isShared    bool
	}{
		{"before the next leader starts", 10 * time.Second, false},
		{"after the next leader's patch of that node", 30 * time.Second, false},
		{"between the two", 22 * time.Second, true},
	} {
		a, b := blocksAfterALatePatch(t, one.storedAfter)
		t.Logf("the old patch arrives %s: node-a has %s, node-b has %s", one.name, a, b)
		if a == "" || b == "" || (a == b) != one.isShared {
			t.Errorf("%s: the blocks are %q and %q", one.name, a, b)
		}
	}
}

// blocksAfterALatePatch gives the blocks of two nodes after an hour. The first leader patches node-b with the second block
// and stops, and that patch arrives after storedAfter. The node with the first block is deleted. The next leader starts
// at 20 s, and its patch of node-b takes 4 s. At 21 s, node-a registers.
func blocksAfterALatePatch(t *testing.T, storedAfter time.Duration) (a, b string) {
	onFake(t, func(ctx context.Context, c fakeCluster) {
		c.client.PrependReactor("patch", "nodes", clienttesting.ObjectReaction(validated{c.store}))
		retired := readyNode("retired")
		retired.Spec = v1.NodeSpec{PodCIDR: "10.244.0.0/24", PodCIDRs: []string{"10.244.0.0/24"}}
		c.must(c.store.Create(nodes, retired, ""))
		c.must(c.store.Create(nodes, readyNode("node-b"), ""))
		stop := runRangeAllocator(ctx, c, map[string]time.Duration{"node-b": storedAfter})
		time.Sleep(time.Second)
		stop()
		c.must(c.store.Delete(nodes, "", "retired"))
		time.Sleep(19 * time.Second)
		defer runRangeAllocator(ctx, c, map[string]time.Duration{"node-b": 4 * time.Second})()
		time.Sleep(time.Second)
		c.must(c.store.Create(nodes, readyNode("node-a"), ""))
		time.Sleep(time.Hour)

		blockOf := func(name string) string {
			node, err := c.client.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{})
			c.must(err)
			return node.Spec.PodCIDR
		}
		a, b = blockOf("node-a"), blockOf("node-b")
	})
	return a, b
}

// runRangeAllocator starts as a new leader does: with a current list of nodes, and an informer of its own.
func runRangeAllocator(ctx context.Context, c fakeCluster, delays map[string]time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	list, err := c.client.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
	c.must(err)
	_, cluster, _ := net.ParseCIDR("10.244.0.0/16")
	params := ipam.CIDRAllocatorParams{ClusterCIDRs: []*net.IPNet{cluster}, NodeCIDRMaskSizes: []int{24}}
	factory := informers.NewSharedInformerFactory(c.client, 0)
	allocator, err := ipam.NewCIDRRangeAllocator(ctx, slowClient{c.client, delays}, factory.Core().V1().Nodes(), params, list)
	c.must(err)
	factory.Start(ctx.Done())
	go allocator.Run(ctx)
	return func() {
		cancel()
		factory.Shutdown()
	}
}

// slowClient delays patches, by the name of the node. A reactor cannot do that, because it holds the fake's lock.
type slowClient struct {
	kubernetes.Interface
	delays map[string]time.Duration
}

type slowCore struct {
	corev1.CoreV1Interface
	delays map[string]time.Duration
}

type slowNodes struct {
	corev1.NodeInterface
	delays map[string]time.Duration
}

func (c slowClient) CoreV1() corev1.CoreV1Interface { return slowCore{c.Interface.CoreV1(), c.delays} }

func (c slowCore) Nodes() corev1.NodeInterface { return slowNodes{c.CoreV1Interface.Nodes(), c.delays} }

// Patch sends nothing for a leader that has stopped, but a request that is under way still arrives.
func (n slowNodes) Patch(ctx context.Context, name string, kind types.PatchType, patch []byte, options metav1.PatchOptions, _ ...string) (*v1.Node, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	time.Sleep(n.delays[name])
	return n.NodeInterface.Patch(context.WithoutCancel(ctx), name, kind, patch, options)
}

// validated puts patches of nodes through the real validation, which refuses to change a block.
type validated struct{ *versioned }

func (v validated) Patch(resource schema.GroupVersionResource, object runtime.Object, _ string, _ ...metav1.PatchOptions) error {
	stored, err := v.Get(resource, "", object.(*v1.Node).Name)
	if err != nil {
		return err
	}
	var before, after core.Node
	if err := errors.Join(
		conversion.Convert_v1_Node_To_core_Node(stored.(*v1.Node), &before, nil),
		conversion.Convert_v1_Node_To_core_Node(object.(*v1.Node), &after, nil),
		validation.ValidateNodeUpdate(&after, &before).ToAggregate(),
	); err != nil {
		return err
	}
	return v.versioned.Patch(resource, object, "")
}
