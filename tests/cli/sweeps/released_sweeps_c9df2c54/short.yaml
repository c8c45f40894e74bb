stop_at: 1s
