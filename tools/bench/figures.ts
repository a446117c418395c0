/** The measurements of one scenario, by name. */
export type Figures = Readonly<Record<string, number>>;
