/** A JavaScript value on its way across the link. */
export type Encoded =
  /** A primitive, or a value that V8 can copy, such as a `Date` or a `Buffer`. */
  | { readonly type: 'copy'; readonly value: unknown }
  /** A value that stays with the sender. */
  | { readonly type: 'reference'; readonly id: number; readonly shape: Shape }
  /** A value of the receiver, on its way back. */
  | { readonly type: 'own'; readonly id: number }
  /** The sender settles it later. */
  | { readonly type: 'promise'; readonly id: number }
  | { readonly type: 'symbol'; readonly id: number; readonly description: string | undefined }
  /** A value that both sides have: a registered symbol, or a path such as `Array.prototype`. */
  | { readonly type: 'registered' | 'intrinsic'; readonly name: string }
  /** A value that the receiver builds from parts. An `id` leads back to the original. */
  | {
      readonly type: 'parts';
      readonly kind: string;
      readonly parts: readonly Encoded[];
      readonly id?: number;
    };

export type Shape = 'object' | 'array' | 'function';
