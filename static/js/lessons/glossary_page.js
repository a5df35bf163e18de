/** The glossary page. Only its menu needs JavaScript. */
import { startReadingPage } from "../lib/theme.js";

startReadingPage();
