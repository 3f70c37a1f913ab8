/** The pattern of a string in JSON text, with its quotes. */
export const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/.source;
