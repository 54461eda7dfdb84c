interface Properties {
  readonly speed: number;
  /** The factor by which the cluster currently runs faster than real time. */
  readonly pace: number;
  readonly isPaused: boolean;
  readonly saved: string | null;
  readonly onSpeed: (speed: number) => void;
  readonly onPause: () => void;
  readonly onReview: () => void;
  readonly onSave: () => void;
}

const SPEEDS = [1, 10, 60, 300, 1000];

export function Controls({ speed, pace, isPaused, saved, onSpeed, onPause, onReview, onSave }: Properties) {
  const isBehind = !isPaused && pace > 0 && pace < speed * 0.6;
  return (
    <>
      <fieldset class="speeds" aria-label="How fast time passes">
        <button type="button" class="pause" onClick={onPause} aria-pressed={isPaused}>
          {isPaused ? "▶ Go on" : "❚❚ Pause"}
        </button>
        {SPEEDS.map((one) => (
          <button type="button" key={one} aria-pressed={!isPaused && one === speed} onClick={() => onSpeed(one)}>
            {one}×
          </button>
        ))}
        <small>{isBehind ? `now ${pace < 10 ? pace.toFixed(1) : Math.round(pace)}×` : ""}</small>
      </fieldset>
      <div class="save">
        <button type="button" onClick={onReview} title="Step through all that has happened, in a new tab">
          Look back
        </button>{" "}
        <button type="button" onClick={onSave}>
          Save as scenario
        </button>
      </div>
      <p class="status" role="status">
        {saved}
      </p>
    </>
  );
}

/** Formats a duration as hours, minutes and seconds, such as `1:02:03`. */
export function clockText(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  const two = (number: number) => String(number).padStart(2, "0");
  return `${Math.floor(seconds / 3600)}:${two(Math.floor(seconds / 60) % 60)}:${two(seconds % 60)}`;
}
