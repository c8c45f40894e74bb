# TCP's direct path counts the bytes in flight, so small messages exceed a window that counts segments.
set(source src/simulator/engine/tcp/direct_path.cpp)
replace([[flight.segments += segments_for(copies.payload);]]
        [[flight.segments += mutated("direct_path_counts_bytes") ? copies.payload / kSegmentBytes : segments_for(copies.payload);]])
set(case "thin messages that bypass their TCP connections change no result")
