package controllers

import (
	"context"
	"testing"

	"k8s.io/kubernetes/pkg/controller/cronjob"
	"k8s.io/kubernetes/pkg/controller/job"

	"seatrial/upstream/replay"
)

func runJob(ctx context.Context, setup replay.Setup) error {
	controller, err := job.NewController(ctx, setup.Client, setup.Factory.Core().V1().Pods(), setup.Factory.Batch().V1().Jobs(), nil, nil)
	if err != nil {
		return err
	}
	setup.Factory.Start(ctx.Done())
	go controller.Run(ctx, 5)
	return nil
}

func TestJob(t *testing.T) {
	replay.Test(t, "job", runJob)
}

func runCronJob(ctx context.Context, setup replay.Setup) error {
	batch := setup.Factory.Batch().V1()
	controller, err := cronjob.NewControllerV2(ctx, batch.Jobs(), batch.CronJobs(), setup.Client)
	if err != nil {
		return err
	}
	setup.Factory.Start(ctx.Done())
	go controller.Run(ctx, 5)
	return nil
}

func TestCronJob(t *testing.T) {
	replay.Test(t, "cronjob", runCronJob)
}
