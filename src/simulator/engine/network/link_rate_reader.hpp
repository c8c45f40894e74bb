// Gives an observer the rates and limits of access links, and the receivers of multicasts.
#pragma once

namespace conclave {

class LinkFaults;
class MulticastLog;
class Topology;

/// Name it as RunOptions::link_rates.
class LinkRateReader {
 public:
  /// The engine calls it before the first event. The observer may borrow `faults` until the last one.
  virtual void set_links(const Topology& topology, const LinkFaults& faults) = 0;
  /// The log that the engine is to fill, or null. The observer must take each entry when it sees the message's event.
  virtual MulticastLog* multicast_log() = 0;

 protected:
  ~LinkRateReader() = default;
};

}  // namespace conclave
