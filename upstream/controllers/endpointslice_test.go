package controllers

import (
	"context"
	"testing"

	"k8s.io/kubernetes/pkg/controller/endpointslice"

	"seatrial/upstream/replay"
)

func runEndpointSlice(ctx context.Context, setup replay.Setup) error {
	core, slices := setup.Factory.Core().V1(), setup.Factory.Discovery().V1().EndpointSlices()
	controller := endpointslice.NewController(ctx, core.Pods(), core.Services(), core.Nodes(), slices, 100, setup.Client, 0)
	setup.Factory.Start(ctx.Done())
	go controller.Run(ctx, 5)
	return nil
}

func TestEndpointSlice(t *testing.T) {
	replay.Test(t, "endpointslice", runEndpointSlice)
}
