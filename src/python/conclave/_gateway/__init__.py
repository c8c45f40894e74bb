"""The HTTP server and the APIs behind `conclave.gateway`."""
