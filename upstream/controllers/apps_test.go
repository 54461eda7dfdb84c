// Package controllers runs the controllers of kube-controller-manager, with its default numbers of workers.
package controllers

import (
	"context"
	"testing"
	"time"

	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/kubernetes/pkg/controller/daemon"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/statefulset"

	"seatrial/upstream/replay"
)

func runDeployment(ctx context.Context, setup replay.Setup) error {
	apps, core := setup.Factory.Apps().V1(), setup.Factory.Core().V1()
	controller, err := deployment.NewDeploymentController(ctx, apps.Deployments(), apps.ReplicaSets(), core.Pods(), setup.Client)
	if err != nil {
		return err
	}
	setup.Factory.Start(ctx.Done())
	go controller.Run(ctx, 5)
	return nil
}

func TestDeployment(t *testing.T) {
	replay.Test(t, "deployment", runDeployment)
}

func runReplicaSet(ctx context.Context, setup replay.Setup) error {
	apps, core := setup.Factory.Apps().V1(), setup.Factory.Core().V1()
	controller := replicaset.NewReplicaSetController(ctx, apps.ReplicaSets(), core.Pods(), setup.Client, replicaset.BurstReplicas)
	setup.Factory.Start(ctx.Done())
	go controller.Run(ctx, 5)
	return nil
}

func TestReplicaSet(t *testing.T) {
	replay.Test(t, "replicaset", runReplicaSet)
}

func runDaemonSet(ctx context.Context, setup replay.Setup) error {
	apps, core := setup.Factory.Apps().V1(), setup.Factory.Core().V1()
	backoff := flowcontrol.NewBackOff(time.Second, 15*time.Minute)
	controller, err := daemon.NewDaemonSetsController(ctx, apps.DaemonSets(), apps.ControllerRevisions(), core.Pods(), core.Nodes(), setup.Client, backoff)
	if err != nil {
		return err
	}
	setup.Factory.Start(ctx.Done())
	go controller.Run(ctx, 2)
	return nil
}

func TestDaemonSet(t *testing.T) {
	replay.Test(t, "daemonset", runDaemonSet)
}

func runStatefulSet(ctx context.Context, setup replay.Setup) error {
	gates := map[string]bool{"MaxUnavailableStatefulSet": setup.Settings["allowsMaxUnavailable"] == true}
	if err := feature.DefaultMutableFeatureGate.SetFromMap(gates); err != nil {
		return err
	}
	apps, core := setup.Factory.Apps().V1(), setup.Factory.Core().V1()
	controller := statefulset.NewStatefulSetController(ctx, core.Pods(), apps.StatefulSets(), core.PersistentVolumeClaims(), apps.ControllerRevisions(), setup.Client)
	setup.Factory.Start(ctx.Done())
	go controller.Run(ctx, 5)
	return nil
}

func TestStatefulSet(t *testing.T) {
	replay.Test(t, "statefulset", runStatefulSet)
}
