import { useEffect, useRef } from "preact/hooks";
import type { FeedEvent } from "../protocol.ts";
import { clockText } from "./bar.tsx";

/** Shows the feed of cluster events in words, the latest last. */
export function EventFeed({ news }: { readonly news: readonly FeedEvent[] }) {
  const list = useRef<HTMLOListElement>(null);
  useAutoScroll(list, news);
  return (
    <section class="feed" aria-label="Events">
      <h2>Events</h2>
      <ol ref={list}>
        {news.map(({ atMs, who, what, tone }, i) => (
          <li key={i}>
            <time>{clockText(atMs)}</time> <b>{who}</b> <span class={tone}>{what}</span>
          </li>
        ))}
      </ol>
    </section>
  );
}

/** Keeps the end of a list in view, unless somebody has scrolled back. */
export function useAutoScroll(list: { readonly current: HTMLElement | null }, content: unknown): void {
  const isAtEnd = useRef(true);
  useEffect(() => {
    const element = list.current!;
    const onScroll = () => {
      isAtEnd.current = element.scrollTop + element.clientHeight > element.scrollHeight - 30;
    };
    element.addEventListener("scroll", onScroll);
    return () => element.removeEventListener("scroll", onScroll);
  }, [list]);
  useEffect(() => {
    const element = list.current!;
    if (isAtEnd.current) element.scrollTop = element.scrollHeight;
  }, [list, content]);
}
