/** Types for uPlot. scripts/build.js copies the uPlot module to this path, because a browser cannot resolve package names. */
import uPlot from 'uplot';
export default uPlot;
