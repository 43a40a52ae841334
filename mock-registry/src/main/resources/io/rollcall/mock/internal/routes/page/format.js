// Formats numbers and times for people.

export function plural(count, noun) {
  return `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
}

export function timeOfDay(epochMillis) {
  return new Date(epochMillis).toLocaleTimeString("en-GB");
}

export function duration(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 100) {
    return `${seconds} s`;
  }
  if (seconds < 6000) {
    return `${Math.round(seconds / 60)} min`;
  }
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
}

export function lowerCaseWords(text) {
  return text.toLowerCase().split(/\s+/).filter(Boolean);
}
