package controllers

import (
	"context"
	"slices"
	"testing"

	"k8s.io/kubernetes/pkg/controller/endpointslice"

	"seatrial/upstream/replay"
)

func runEndpointSlice(ctx context.Context, setup replay.Setup) error {
	core, discovery := setup.Factory.Core().V1(), setup.Factory.Discovery().V1()
	controller := endpointslice.NewController(ctx, core.Pods(), core.Services(), core.Nodes(), discovery.EndpointSlices(), 100, setup.Client, 0)
	setup.Factory.Start(ctx.Done())
	go controller.Run(ctx, 5)
	return nil
}

func TestEndpointSlice(t *testing.T) {
	replay.Test(t, "endpointslice", runEndpointSlice)
}

// No change of the Service brings the missing slice here. So the control is the same transcript with the answer in time.
func TestSliceGoneBeforeItsAnswer(t *testing.T) {
	transcript, err := replay.Read("../transcripts/endpointslice-gone-before-its-answer.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	if asksAfterAChange(t, transcript, runEndpointSlice, "services default/web", touch, "create endpointslices") {
		t.Error("a change of the Service brings a new slice")
	}

	last := len(transcript.Steps) - 1
	deletion, answer := transcript.Steps[last-1], transcript.Steps[last]
	if deletion.Hides == nil || answer.Answers == "" {
		t.Fatal("the transcript does not end with the deletion and the answer")
	}
	answer.At = deletion.At - 1000
	transcript.Steps[last-1], transcript.Steps[last] = answer, deletion
	if !slices.ContainsFunc(replay.Follow(t, transcript, runEndpointSlice), func(asked replay.Asked) bool {
		return asked.At >= deletion.At && asked.Request == "create endpointslices default"
	}) {
		t.Error("with the answer in time, there is no new slice either")
	}
}
