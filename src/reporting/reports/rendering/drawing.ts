/** Describes the plots of a report as lists of shapes, so that HTML and PDF draw the same picture. Units are points (1/72 inch); y grows downwards. */

export interface ShapeStyle {
  readonly stroke?: string;
  readonly width?: number;
  readonly dash?: number;
  readonly fill?: string;
}

export type Shape =
  | { readonly kind: 'line'; readonly from: Point; readonly to: Point; readonly style: ShapeStyle }
  | {
      readonly kind: 'box';
      readonly at: Point;
      readonly width: number;
      readonly height: number;
      readonly style: ShapeStyle;
    }
  | { readonly kind: 'dot'; readonly at: Point; readonly radius: number; readonly style: ShapeStyle }
  | {
      readonly kind: 'text';
      readonly at: Point;
      readonly text: string;
      readonly size: number;
      readonly anchor: 'start' | 'middle' | 'end';
      readonly colour: string;
    };

export type Point = readonly [x: number, y: number];

export interface Drawing {
  readonly width: number;
  readonly height: number;
  /** The alternative text. */
  readonly title: string;
  readonly shapes: readonly Shape[];
}
