package controllers

import (
	"encoding/json"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/batch"
	_ "k8s.io/kubernetes/pkg/apis/batch/install"
	"k8s.io/kubernetes/pkg/registry/batch/job"

	"seatrial/upstream/replay"
)

// In a transcript, the answers come from the model's API server. The real one's validation must refuse the same
// statuses of the real controller, in the same words.
func TestAPIRefusesTheStatusesOfJobs(t *testing.T) {
	for _, name := range []string{"job-suspended", "job-behind-a-clock", "job-shrunk"} {
		t.Run(name, func(t *testing.T) {
			transcript, err := replay.Read("../transcripts/" + name + ".jsonl")
			if err != nil {
				t.Fatal(err)
			}
			refused := 0
			for _, asked := range replay.Follow(t, transcript, runJob) {
				if !strings.HasPrefix(asked.Request, "update jobs") || asked.Answer == nil {
					continue
				}
				var model struct{ Message, Reason string }
				if err := json.Unmarshal(asked.Answer, &model); err != nil {
					t.Fatal(err)
				}
				// The storage refuses an old version before anything is validated.
				if model.Reason == string(metav1.StatusReasonConflict) {
					continue
				}
				ctx := request.WithNamespace(t.Context(), metav1.NamespaceDefault)
				refusal := ""
				if err := rest.BeforeUpdate(job.StatusStrategy, ctx, jobOf(t, asked.Sent), jobOf(t, asked.Read)); err != nil {
					refusal = err.Error()
					refused++
					t.Logf("%12.3f ms  %s", float64(asked.At)/1000, refusal)
				}
				if refusal != model.Message {
					t.Errorf("at %d, the real API says %q, the model %q", asked.At, refusal, model.Message)
				}
			}
			if refused == 0 {
				t.Error("no status is refused")
			}
		})
	}
}

// The real validation must also accept the changes of the spec that lead to such a status.
func TestAPIAcceptsTheSpecsOfAShrunkJob(t *testing.T) {
	transcript, err := replay.Read("../transcripts/job-shrunk.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	ctx := request.WithNamespace(t.Context(), metav1.NamespaceDefault)
	var before *batch.Job
	changes := 0
	for _, step := range transcript.Steps {
		if step.Shows == nil || step.Shows.Of != "jobs default/render" {
			continue
		}
		now := jobOf(t, step.Shows.Now)
		if before != nil && now.Generation != before.Generation {
			changes++
			if err := rest.BeforeUpdate(job.Strategy, ctx, now.DeepCopy(), before); err != nil {
				t.Error(err)
			}
		}
		before = now
	}
	if changes != 2 {
		t.Errorf("the spec changes %d times", changes)
	}
}

func jobOf(t *testing.T, text []byte) *batch.Job {
	decoded := &batch.Job{}
	if err := runtime.DecodeInto(legacyscheme.Codecs.UniversalDecoder(), text, decoded); err != nil {
		t.Fatal(err)
	}
	return decoded
}
