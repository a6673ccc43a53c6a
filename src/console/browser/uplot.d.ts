/** scripts/build.js copies the package's module to this name, because a browser cannot look for packages. */
import uPlot from 'uplot';
export default uPlot;
