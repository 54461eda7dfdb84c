package kubelet

import (
	"testing"

	v1 "k8s.io/api/core/v1"
	cri "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// Each test has two cases: the pod keeps its sandbox, and the kubelet does what is right; or the sandbox is lost.
func withAndWithoutSandbox(t *testing.T, name string, arrange func(*testing.T) node, kept, lost outcome) {
	for _, isLost := range []bool{false, true} {
		node, want := arrange(t), kept
		if isLost {
			node.loseSandbox()
			want = lost
		}
		node.sync()
		got := outcome{instances: len(node.instances(name)), phase: node.phase()}
		for _, instance := range node.instances(name) {
			got.runs = got.runs || instance.State == cri.ContainerState_CONTAINER_RUNNING
		}
		t.Logf("sandbox lost: %v; %s: %+v", isLost, name, got)
		if got != want {
			t.Errorf("expected %+v", want)
		}
	}
}

// outcome is how often a container was created, whether it runs, and the phase of its pod.
type outcome struct {
	instances int
	runs      bool
	phase     v1.PodPhase
}

func TestContainerWithPolicyNeverRunsAgain(t *testing.T) {
	withAndWithoutSandbox(t, "once", func(t *testing.T) node {
		node := nodeWith(t, v1.RestartPolicyAlways, v1.Container{Name: "main"},
			v1.Container{Name: "once", RestartPolicy: new(v1.ContainerRestartPolicyNever)})
		node.sync()
		node.exit("once", 0)
		return node
	}, outcome{1, false, v1.PodRunning}, outcome{2, true, v1.PodRunning})
}

func TestRestartRuleAfterALostSandbox(t *testing.T) {
	withAndWithoutSandbox(t, "main", func(t *testing.T) node {
		node := nodeWith(t, v1.RestartPolicyNever, v1.Container{
			Name:          "main",
			RestartPolicy: new(v1.ContainerRestartPolicyNever),
			RestartPolicyRules: []v1.ContainerRestartRule{{
				Action:    v1.ContainerRestartRuleActionRestart,
				ExitCodes: &v1.ContainerRestartRuleOnExitCodes{Operator: v1.ContainerRestartRuleOnExitCodesOpNotIn, Values: []int32{0}},
			}},
		})
		node.sync()
		node.exit("main", 255)
		return node
	}, outcome{2, true, v1.PodRunning}, outcome{1, false, v1.PodRunning})
}

// kubernetes#118321
func TestSandboxLostBeforeAStart(t *testing.T) {
	withAndWithoutSandbox(t, "main", func(t *testing.T) node {
		node := nodeWith(t, v1.RestartPolicyNever, v1.Container{Name: "main"})
		node.sync()
		created := node.instances("main")[0]
		created.State, created.StartedAt = cri.ContainerState_CONTAINER_CREATED, 0
		return node
	}, outcome{2, true, v1.PodRunning}, outcome{1, false, v1.PodPending})
}
