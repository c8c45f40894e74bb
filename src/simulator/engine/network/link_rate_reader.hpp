// Gives an observer the limits of access links, and the receivers of multicasts.
#pragma once

namespace conclave {

class LinkFaults;
class MulticastLog;

/// Name it as RunOptions::link_rates.
class LinkRateReader {
 public:
  /// The engine calls it before the first event. The observer may borrow the argument until the last one.
  virtual void set_link_faults(const LinkFaults& faults) = 0;
  /// The log that the engine is to fill, or null. The observer must take each entry when it sees the message's event.
  virtual MulticastLog* multicast_log() = 0;

 protected:
  ~LinkRateReader() = default;
};

}  // namespace conclave
