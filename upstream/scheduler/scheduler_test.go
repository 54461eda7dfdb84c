package scheduler

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"testing"

	"k8s.io/client-go/tools/events"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/profile"

	"seatrial/upstream/replay"
)

func run(ctx context.Context, setup replay.Setup) error {
	return runWith(ctx, setup)
}

func runWith(ctx context.Context, setup replay.Setup, options ...scheduler.Option) error {
	factory, client := setup.Factory, setup.Client
	broadcaster := events.NewBroadcaster(&events.EventSinkImpl{Interface: client.EventsV1()})
	scheduler, err := scheduler.New(ctx, client, factory, nil, profile.NewRecorderFactory(broadcaster), options...)
	if err != nil {
		return err
	}
	factory.Start(ctx.Done())
	go func() {
		defer broadcaster.Shutdown()
		if scheduler.WaitForHandlersSync(ctx) == nil {
			scheduler.Run(ctx)
		}
	}()
	return nil
}

func TestMain(m *testing.M) {
	// The scheduler listens to a signal. The first to do so in a process starts what serves all, which must outlive a test.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGUSR2)
	m.Run()
}

func TestTranscripts(t *testing.T) {
	replay.Test(t, "scheduler", run)
}
