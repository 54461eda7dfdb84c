package scheduler

import (
	"bytes"
	"context"
	"slices"
	"testing"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"

	"seatrial/upstream/replay"
)

// The transcript shows that two requests never come: the end of a nomination, and the binding of the pod that it keeps
// out. These controls show why.
func TestNominatedPodLosesItsClaim(t *testing.T) {
	transcript, err := replay.Read("../transcripts/scheduler-nominated-pod-loses-its-claim.jsonl")
	if err != nil {
		t.Fatal(err)
	}

	t.Run("the small pod is bound when the nomination is removed", func(t *testing.T) {
		const preemptor = "pods default/preemptor"
		patch := `{"metadata":{"resourceVersion":"1000"},"status":{"nominatedNodeName":null}}`
		released, err := jsonpatch.MergePatch(transcript.Last(preemptor), []byte(patch))
		if err != nil {
			t.Fatal(err)
		}
		step := replay.Step{
			At:    transcript.EndsAt + (30 * time.Minute).Microseconds(),
			Shows: &replay.Change{Of: preemptor, Now: released},
		}
		longer := transcript
		longer.Steps = append(slices.Clone(transcript.Steps), step)
		if at := firstAsked(t, replay.Follow(t, longer, run), "create pods default/small binding", ""); at < step.At {
			t.Errorf("the small pod is bound at %d µs, while the preemptor is nominated", at)
		}
	})

	t.Run("the nomination is cleared without the PostFilter of DynamicResources", func(t *testing.T) {
		asked := replay.Follow(t, transcript, runWithoutDynamicResourcesPostFilter)
		firstAsked(t, asked, "patch pods default/preemptor status", `"nominatedNodeName":null`)
	})
}

func runWithoutDynamicResourcesPostFilter(ctx context.Context, setup replay.Setup) error {
	defaults, err := latest.Default()
	if err != nil {
		return err
	}
	profile := defaults.Profiles[0]
	profile.Plugins.PostFilter.Disabled = []config.Plugin{{Name: names.DynamicResources}}
	return runWith(ctx, setup, scheduler.WithProfiles(profile))
}

// firstAsked gives the time of the first such request with that text in its body, and fails the test if there is none.
func firstAsked(t *testing.T, asked []replay.Asked, request, text string) int64 {
	t.Helper()
	for _, one := range asked {
		if one.Request == request && bytes.Contains(one.Body, []byte(text)) {
			t.Logf("%12.3f ms  %s  %s", float64(one.At)/1000, one.Request, one.Body)
			return one.At
		}
	}
	t.Fatalf("the scheduler does not ask %q with %q", request, text)
	return 0
}
