import process from "node:process";
import { beforeEach, vi } from "vitest";

/** Holds back what the tests of a file write to the standard streams, and prints it only for a test that fails. */
export function captureOutput(): void {
  beforeEach(({ onTestFailed }) => {
    const chunks: string[] = [];
    const spies = [process.stdout, process.stderr].map((stream) =>
      vi.spyOn(stream, "write").mockImplementation((chunk) => {
        chunks.push(String(chunk));
        return true;
      }),
    );
    onTestFailed(() => void process.stderr.write(chunks.join("")));
    return () => {
      for (const spy of spies) spy.mockRestore();
    };
  });
}
