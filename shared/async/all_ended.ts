// Waits for work that runs side by side.

/** As `Promise.all`, but rejects only when all work has ended. So the caller can undo all of it. */
export async function allEnded<T extends readonly unknown[] | []>(
  work: T,
): Promise<{ -readonly [At in keyof T]: Awaited<T[At]> }> {
  await Promise.allSettled(work);
  return await Promise.all(work);
}
