// Package kubelet runs the kubelet's runtime manager, which decides what to start, on the fake container runtime of cri-api.
package kubelet

import (
	"testing"
	"time"
	_ "unsafe"

	cadvisor "github.com/google/cadvisor/info/v1"
	"go.opentelemetry.io/otel/trace/noop"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/record"
	"k8s.io/client-go/util/flowcontrol"
	cri "k8s.io/cri-api/pkg/apis/runtime/v1"
	critesting "k8s.io/cri-api/pkg/apis/testing"
	"k8s.io/klog/v2"
	_ "k8s.io/kubernetes/pkg/kubelet"
	"k8s.io/kubernetes/pkg/kubelet/cm"
	"k8s.io/kubernetes/pkg/kubelet/container"
	containertesting "k8s.io/kubernetes/pkg/kubelet/container/testing"
	"k8s.io/kubernetes/pkg/kubelet/kuberuntime"
	"k8s.io/kubernetes/pkg/kubelet/logs"
	"k8s.io/kubernetes/pkg/kubelet/prober/results"
	"k8s.io/kubernetes/pkg/kubelet/util"
)

// getPhase is the kubelet's own function, which it does not export.
//
//go:linkname getPhase k8s.io/kubernetes/pkg/kubelet.getPhase
func getPhase(logger klog.Logger, pod *v1.Pod, statuses []v1.ContainerStatus, isTerminal, hasInitialized bool) v1.PodPhase

// node has one pod. Its image is there, so nothing is pulled.
type node struct {
	t       *testing.T
	pod     *v1.Pod
	runtime *critesting.FakeRuntimeService
	manager kuberuntime.KubeGenericRuntime
}

func nodeWith(t *testing.T, policy v1.RestartPolicy, containers ...v1.Container) node {
	for at := range containers {
		containers[at].Image, containers[at].ImagePullPolicy = "app:v1", v1.PullNever
	}
	pod := &v1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "web", UID: "uid"},
		Spec:       v1.PodSpec{RestartPolicy: policy, Containers: containers},
	}
	runtime, images := critesting.NewFakeRuntimeService(), critesting.NewFakeImageService()
	images.SetFakeImages([]string{"app:v1"})
	latencies := util.NewPodStartupLatencyTracker()
	manager, _, err := kuberuntime.NewKubeGenericRuntimeManager(t.Context(), &record.FakeRecorder{},
		results.NewManager(), results.NewManager(), results.NewManager(), t.TempDir(), t.TempDir(),
		&cadvisor.MachineInfo{MemoryCapacity: 1 << 30}, nil, 110, &containertesting.FakeOS{}, &containertesting.FakeRuntimeHelper{},
		nil, flowcontrol.NewBackOff(time.Second, time.Minute), true, nil, 0, 0, "NeverVerify", nil, "", "", nil, false, metav1.Duration{},
		runtime, images, cm.NewFakeContainerManager(), logs.NewStubContainerLogManager(), nil, false, "",
		func() v1.ResourceList { return nil }, 0.9, "", latencies, noop.NewTracerProvider(), nil, nil, latencies)
	if err != nil {
		t.Fatal(err)
	}
	return node{t, pod, runtime, manager}
}

func (n node) status() *container.PodStatus {
	pods, err := n.manager.GetPods(n.t.Context(), true)
	if err != nil {
		n.t.Fatal(err)
	}
	if len(pods) == 0 {
		return &container.PodStatus{ID: n.pod.UID, Namespace: n.pod.Namespace, Name: n.pod.Name}
	}
	status, err := n.manager.GetPodStatus(n.t.Context(), pods[0])
	if err != nil {
		n.t.Fatal(err)
	}
	return status
}

// sync syncs the pod three times, each without a backoff.
func (n node) sync() {
	for range 3 {
		result := n.manager.SyncPod(n.t.Context(), n.pod, n.status(), nil, flowcontrol.NewBackOff(0, 0), false)
		if err := result.Error(); err != nil {
			n.t.Fatal(err)
		}
	}
}

// instances gives the containers of that name that the runtime has created.
func (n node) instances(name string) (found []*critesting.FakeContainer) {
	for _, instance := range n.runtime.Containers {
		if instance.Metadata.Name == name {
			found = append(found, instance)
		}
	}
	return found
}

func (n node) exit(name string, code int32) {
	for _, instance := range n.instances(name) {
		instance.State, instance.ExitCode, instance.FinishedAt = cri.ContainerState_CONTAINER_EXITED, code, time.Now().UnixNano()
	}
}

// loseSandbox is what a restart of the node does.
func (n node) loseSandbox() {
	for _, sandbox := range n.runtime.Sandboxes {
		sandbox.State = cri.PodSandboxState_SANDBOX_NOTREADY
	}
	for _, instance := range n.runtime.Containers {
		if instance.State == cri.ContainerState_CONTAINER_RUNNING {
			n.exit(instance.Metadata.Name, 255)
		}
	}
}

// phase is the pod's. The states of its containers are as in the kubelet's convertToAPIContainerStatuses.
func (n node) phase() v1.PodPhase {
	var statuses []v1.ContainerStatus
	for _, spec := range n.pod.Spec.Containers {
		var state v1.ContainerState
		switch latest := n.status().FindContainerStatusByName(spec.Name); latest.State {
		case container.ContainerStateRunning:
			state.Running = &v1.ContainerStateRunning{}
		case container.ContainerStateExited:
			state.Terminated = &v1.ContainerStateTerminated{ExitCode: int32(latest.ExitCode)}
		default:
			state.Waiting = &v1.ContainerStateWaiting{}
		}
		statuses = append(statuses, v1.ContainerStatus{Name: spec.Name, State: state})
	}
	return getPhase(klog.Background(), n.pod, statuses, false, true)
}
