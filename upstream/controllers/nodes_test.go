package controllers

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	restfake "k8s.io/client-go/rest/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/controller/nodelifecycle"
	"k8s.io/kubernetes/pkg/controller/tainteviction"

	"seatrial/upstream/replay"
)

func TestTaintEviction(t *testing.T) {
	replay.Test(t, "taint-eviction", func(ctx context.Context, setup replay.Setup) error {
		core := setup.Factory.Core().V1()
		// The node lifecycle controller adds this index, which both use.
		err := core.Pods().Informer().AddIndexers(cache.Indexers{"spec.nodeName": func(pod any) ([]string, error) {
			return []string{pod.(*v1.Pod).Spec.NodeName}, nil
		}})
		if err != nil {
			return err
		}
		controller, err := tainteviction.New(ctx, setup.Client, core.Pods(), core.Nodes(), "taint-eviction-controller")
		if err != nil {
			return err
		}
		setup.Factory.Start(ctx.Done())
		go controller.Run(ctx)
		return nil
	})
}

// The real controller reads nodes where the model's does not, so a transcript has no answers for it.
func TestPodsStayReadyAfterALostAnswer(t *testing.T) {
	if ready := readinessOnALostNode(t, nil); ready != v1.ConditionFalse {
		t.Errorf("with an answer, the pod's Ready is %s", ready)
	}
	if ready := readinessOnALostNode(t, context.DeadlineExceeded); ready != v1.ConditionTrue {
		t.Errorf("without an answer, the pod's Ready is %s", ready)
	}
}

// readinessOnALostNode gives the condition Ready of a pod, four minutes after its node's last heartbeat. The write that
// makes the node Unknown is stored, and the controller gets `answer`. Another node stays healthy.
func readinessOnALostNode(t *testing.T, answer error) (ready v1.ConditionStatus) {
	// See replay.Follow.
	utilruntime.ErrorHandlers = nil
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		nodes := v1.SchemeGroupVersion.WithResource("nodes")
		client := fake.NewSimpleClientset(readyNode("lost"), readyNode("healthy"), &v1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "web"},
			Spec:       v1.PodSpec{NodeName: "lost"},
			Status:     v1.PodStatus{Conditions: []v1.PodCondition{{Type: v1.PodReady, Status: v1.ConditionTrue}}},
		})
		writes := 0
		client.PrependReactor("update", "nodes", func(action clienttesting.Action) (bool, runtime.Object, error) {
			writes++
			node := action.(clienttesting.UpdateAction).GetObject()
			if err := client.Tracker().Update(nodes, node, ""); err != nil {
				t.Error(err)
			}
			return true, node, answer
		})
		factory := informers.NewSharedInformerFactory(client, 0)
		core := factory.Core().V1()
		controller, err := nodelifecycle.NewNodeLifecycleController(ctx, factory.Coordination().V1().Leases(), core.Pods(), core.Nodes(),
			factory.Apps().V1().DaemonSets(), withoutEvents{client}, 5*time.Second, time.Minute, 50*time.Second, 0.1, 0.01, 50, 0.55)
		if err != nil {
			t.Fatal(err)
		}
		factory.Start(ctx.Done())
		defer factory.Shutdown()
		defer cancel()
		go controller.Run(ctx)

		for range 24 {
			time.Sleep(10 * time.Second)
			if err := client.Tracker().Update(nodes, readyNode("healthy"), ""); err != nil {
				t.Fatal(err)
			}
		}
		synctest.Wait()
		node, _ := client.CoreV1().Nodes().Get(ctx, "lost", metav1.GetOptions{})
		pod, _ := client.CoreV1().Pods("default").Get(ctx, "web", metav1.GetOptions{})
		ready = pod.Status.Conditions[0].Status
		t.Logf("answer %v: the node's Ready is %s, the pod's Ready is %s", answer, node.Status.Conditions[0].Status, ready)
		if writes != 1 || node.Status.Conditions[0].Status != v1.ConditionUnknown {
			t.Errorf("%d writes, and the node has %v", writes, node.Status.Conditions)
		}
	})
	return ready
}

// withoutEvents refuses events. The controller sends them through the REST client, which the fake does not have.
type withoutEvents struct{ kubernetes.Interface }

type coreWithoutEvents struct{ corev1.CoreV1Interface }

func (c withoutEvents) CoreV1() corev1.CoreV1Interface {
	return coreWithoutEvents{c.Interface.CoreV1()}
}

func (coreWithoutEvents) RESTClient() rest.Interface {
	return &restfake.RESTClient{
		NegotiatedSerializer: scheme.Codecs.WithoutConversion(),
		Resp:                 &http.Response{StatusCode: http.StatusForbidden, Body: http.NoBody},
	}
}

// readyNode has just sent a heartbeat.
func readyNode(name string) *v1.Node {
	return &v1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.Now()},
		Status: v1.NodeStatus{Conditions: []v1.NodeCondition{
			{Type: v1.NodeReady, Status: v1.ConditionTrue, LastHeartbeatTime: metav1.Now()},
		}},
	}
}
