package dev.converge.node.rules.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;

/** The settings of an application with teams, jobs and a note for each job. */
final class WorkOrders {
  static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          converge.documents {
            member { resolver = field-merge, on-create-create = first-wins }
            job {
              resolver = field-merge
              on-delete-update = update-wins
              schema {
                type = object
                required = [team]
                properties { state.enum = [open, done], hours { type = number, maximum = 40 } }
              }
            }
            contract.resolver = manual
            offer.resolver = last-edit-wins
          }
          converge.access {
            member {
              readers = "['team:' + doc.team]"
              grants = "{doc.user: ['team:' + doc.team, doc.role + ':' + doc.team]}"
              create = "'lead:' + doc.team in user.groups && doc.role in ['lead', 'worker']"
              delete = "'lead:' + old.team in user.groups || old.user == user.id"
            }
            job {
              readers = "['lead:' + doc.team, 'user:' + doc.assignee]"
              create = "'lead:' + doc.team in user.groups"
              update = \"""('lead:' + old.team in user.groups && 'lead:' + doc.team in user.groups)
                || (old.assignee == user.id && changed.all(f, f in ['state', 'hours']))\"""
              delete = "'lead:' + old.team in user.groups"
              history = "'lead:' + doc.team in user.groups"
            }
            text.like = job
            contract {
              readers = "['lead:a', 'user:bob']"
              update = "'lead:a' in user.groups || doc.price < 150"
            }
            offer {
              readers = "['user:bob']"
              update = "doc.state == 'draft' || !('price' in changed)"
            }
            counter {
              readers = "['user:' + id.split('/')[0]]"
              create = "id.startsWith(user.id + '/')"
              update = "doc != old"
            }
          }
          """);

  private WorkOrders() {}
}
