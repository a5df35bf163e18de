"""What runs in a browser's worker instead of a server. static/js/local/worker.js calls it through Pyodide."""
