/** A line that opens or closes a code block in Markdown. The group is its language. */
export const FENCE = /^\s*(?:`{3,}|~{3,})\s*([\w+-]*)\s*$/;
