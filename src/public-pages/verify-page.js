import './check-page.js';
