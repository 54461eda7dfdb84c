package controllers

import (
	"context"
	"testing"

	"k8s.io/kubernetes/pkg/controller/certificates/rootcacertpublisher"

	"seatrial/upstream/replay"
)

func runRootCAPublisher(ctx context.Context, setup replay.Setup) error {
	core := setup.Factory.Core().V1()
	authority, _ := setup.Settings["authority"].(string)
	publisher, err := rootcacertpublisher.NewPublisher(core.ConfigMaps(), core.Namespaces(), setup.Client, []byte(authority))
	if err != nil {
		return err
	}
	setup.Factory.Start(ctx.Done())
	go publisher.Run(ctx, 1)
	return nil
}

func TestRootCAPublisher(t *testing.T) {
	replay.Test(t, "root-ca-certificate-publisher", runRootCAPublisher)
}
