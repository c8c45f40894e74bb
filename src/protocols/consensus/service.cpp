#include "protocols/consensus/service.hpp"

#include "words/consensus/commitment.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

Service::Admission Service::admit(const View& view, const ClientRequestPtr& request, Outbox& out) {
  if (!request) return Admission::forged;
  if (waits(request)) return Admission::kept;
  if (const auto known = sessions_.find(request->session()); known != sessions_.end()) {
    if (request->number == known->second.executed) answer_again(view, request->client, known->second, out);
    if (!news(known->second, *request)) return Admission::known;
  }
  if (!authentic(view, request)) return Admission::forged;
  keep(request);
  return Admission::kept;
}

bool Service::authentic(const View& view, const ClientRequestPtr& request) const {
  if (!request || view.peers.contains(request->client)) return false;
  return waits(request) || view.crypto.verify(*request, request->client);
}

bool Service::keep(const ClientRequestPtr& request) {
  Session& session = sessions_[request->session()];
  if (!news(session, *request)) return false;
  forget_waiting(session);
  session.arrival = arrivals_++;
  queue_.emplace_hint(queue_.end(), *session.arrival, request);
  arrival_of_.insert_or_assign(request->digest(), *session.arrival);
  return true;
}

ClientRequestPtr Service::find(const Digest& digest) const {
  const auto arrival = arrival_of_.find(digest);
  return arrival == arrival_of_.end() ? nullptr : queue_.at(arrival->second);
}

ClientRequestPtr Service::find(const RequestName& name) const {
  const auto known = sessions_.find(ClientSession::of(name.first, name.second));
  if (known == sessions_.end() || !known->second.arrival) return nullptr;
  const ClientRequestPtr& request = queue_.at(*known->second.arrival);
  return request->number == name.second ? request : nullptr;
}

bool Service::lacks(const RequestName& name) const {
  const auto known = sessions_.find(ClientSession::of(name.first, name.second));
  return known == sessions_.end() || news(known->second, ClientRequest{.client = name.first, .number = name.second});
}

void Service::reply(AgentId to, const std::shared_ptr<const ClientReply>& reply, Outbox& out) const {
  if (reply_bytes_ == 0) return out.send(to, reply);
  out.send(to, share(ClientAnswer{.reply = reply, .content = {reply_bytes_}}));
}

void Service::answer_again(const View& view, AgentId client, Session& session, Outbox& out) const {
  if (!session.reply)  // the state came from another replica, whose signature the client does not want
    session.reply = view.crypto.sign(ClientReply{
        .number = session.executed, .client = client, .result = session.result, .subject = session.subject});
  reply(client, session.reply, out);
}

bool Service::executed(const ClientRequest& request) const {
  const auto known = sessions_.find(request.session());
  return known != sessions_.end() && request.number <= known->second.executed;
}

bool Service::waits(const ClientRequestPtr& request) const {
  const auto known = sessions_.find(request->session());
  return known != sessions_.end() && known->second.arrival && queue_.at(*known->second.arrival) == request;
}

bool Service::news(const Session& session, const ClientRequest& request) const {
  if (request.number <= session.executed) return false;
  return !session.arrival || queue_.at(*session.arrival)->number < request.number;
}

std::vector<ClientRequestPtr> Service::batch(std::size_t most, const std::set<RequestName>& under_way,
                                             ByteBudget budget) const {
  std::uint64_t from_the_first = 0;
  return take(most, under_way, from_the_first, budget);
}

std::vector<ClientRequestPtr> Service::take(std::size_t most, const std::set<RequestName>& under_way,
                                            std::uint64_t& cursor, ByteBudget budget) const {
  std::vector<ClientRequestPtr> chosen;
  for (auto next = queue_.lower_bound(cursor); next != queue_.end() && chosen.size() < most; ++next) {
    const ClientRequestPtr& request = next->second;
    if (!under_way.contains({request->client, request->number})) {
      if (!budget.take(request->bytes())) break;
      chosen.push_back(request);
    }
    cursor = next->first + 1;
  }
  return chosen;
}

std::size_t Service::waiting_since(std::uint64_t cursor, std::size_t most) const {
  std::size_t count = 0;
  for (auto next = queue_.lower_bound(cursor); next != queue_.end() && count < most; ++next) count++;
  return count;
}

void Service::answer(const View& view, std::uint64_t view_number, const ClientQuery& query, Outbox& out) const {
  reply(query.client,
        view.crypto.sign(
            ClientReply{.view = view_number, .number = query.number, .client = query.client, .result = history_}),
        out);
}

void Service::execute(const View& view, std::uint64_t view_number, std::uint64_t sequence, const Digest& digest,
                      const std::vector<ClientRequestPtr>& requests, Outbox& out) {
  for (const ClientRequestPtr& request : requests) {
    Session& session = sessions_[request->session()];
    if (request->number <= session.executed) continue;  // ordered twice, executed once
    history_ = request->history_after(history_);
    executed_bytes_ += request->bytes();
    session.executed = request->number;
    session.result = history_;
    session.subject = request->subject;
    if (!view.peers.contains(request->client))  // a replica computes the results of its own requests
      session.reply = view.crypto.sign(ClientReply{.view = view_number,
                                                   .number = request->number,
                                                   .client = request->client,
                                                   .result = history_,
                                                   .subject = request->subject});
    if (session.arrival && queue_.at(*session.arrival)->number <= request->number) forget_waiting(session);
    out.emit(Executed{.sequence = sequence,
                      .client = request->client,
                      .request = ClientSession::plain(request->number),
                      .digest = digest,
                      .request_digest = request->digest(),
                      .result = history_,
                      .transactions = request->transactions});
    if (request->subject) out.emit(MessageRecorded{.sender = request->client, .message = *request->subject});
    if (!view.peers.contains(request->client)) reply(request->client, session.reply, out);
  }
}

ServiceState Service::state() const {
  ServiceState state;
  state.history = history_;
  for (const auto& [name, session] : sessions_)
    if (session.executed > 0) state.clients.push_back({name.client, session.executed, session.result, session.subject});
  return state;
}

void Service::restore(const ServiceState& state) {
  history_ = state.history;
  for (const ServiceState::Client& remembered : state.clients) {
    Session& session = sessions_[ClientSession::of(remembered.client, remembered.executed)];
    session.executed = remembered.executed;
    session.result = remembered.result;
    session.subject = remembered.subject;
    session.reply.reset();
    if (session.arrival && queue_.at(*session.arrival)->number <= session.executed) forget_waiting(session);
  }
}

void Service::forget_waiting(Session& session) {
  if (!session.arrival) return;
  const auto waiting = queue_.find(*session.arrival);
  if (const auto known = arrival_of_.find(waiting->second->digest()); known != arrival_of_.end())
    arrival_of_.erase(known);
  queue_.erase(waiting);
  session.arrival.reset();
}

}  // namespace conclave
