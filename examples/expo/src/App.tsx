import { ConvergeProvider, useClient, useLostWork, useQuery, useStatus } from '@converge/edge/react';
import { randomUUID } from 'expo-crypto';
import { useEffect, useState } from 'react';
import { Alert, Button, FlatList, StyleSheet, Switch, Text, TextInput, View } from 'react-native';
import { opening } from './client';

export function App() {
  const [client, setClient] = useState<Awaited<typeof opening>>();
  const [error, setError] = useState<Error>();
  useEffect(() => {
    opening.then(setClient, setError);
  }, []);
  return (
    <View style={styles.screen}>
      <Text style={styles.heading}>Checklist</Text>
      {error && <Text>Cannot open the database: {error.message}</Text>}
      {client && (
        <ConvergeProvider client={client}>
          <Checklist />
        </ConvergeProvider>
      )}
    </View>
  );
}

const report = (error: Error) => Alert.alert('The change was not saved', error.message);

function Checklist() {
  const client = useClient();
  const { rows, isComplete } = useQuery({ type: 'task', orderBy: 'fields.title' });
  const [title, setTitle] = useState('');
  async function add() {
    if (!title.trim()) return;
    await client.document('task', randomUUID()).replace({ title: title.trim(), done: false });
    setTitle('');
  }
  return (
    <>
      <SyncStatus />
      <LostChanges />
      <TextInput
        style={styles.input}
        placeholder="Add a task"
        value={title}
        onChangeText={setTitle}
        onSubmitEditing={() => add().catch(report)}
      />
      <FlatList
        data={rows}
        keyExtractor={({ id }) => id}
        ListEmptyComponent={<Text>{isComplete ? 'There are no tasks.' : 'The tasks have not been loaded yet.'}</Text>}
        renderItem={({ item: { id, value } }) => (
          <View style={styles.task}>
            <Switch
              accessibilityLabel={value.fields.title}
              value={value.fields.done}
              onValueChange={(done) => void client.document('task', id).patch({ done }).catch(report)}
            />
            <Text style={styles.title}>{value.fields.title}</Text>
          </View>
        )}
      />
    </>
  );
}

function SyncStatus() {
  const { phase, error, setAside, unsent } = useStatus();
  const problem = error ?? setAside[0]?.error;
  return <Text style={styles.status}>{`${problem ?? phase}. Only on this phone: ${unsent.total}`}</Text>;
}

/** Lists the changes that a node has refused, or that someone else's change has undone. */
function LostChanges() {
  return useLostWork().map(({ id, cause, drafts, retry, dismiss }) => (
    <View style={styles.task} key={id}>
      <Text style={styles.title}>{`Not saved: ${drafts.task?.fields.title ?? 'a task'} (${cause.why})`}</Text>
      {cause.refusalCode !== 'deleted' && <Button title="Try again" onPress={() => retry().catch(report)} />}
      <Button title="Discard" onPress={() => dismiss().catch(report)} />
    </View>
  ));
}

const styles = StyleSheet.create({
  screen: { flex: 1, gap: 12, padding: 20, paddingTop: 64, backgroundColor: 'white' },
  heading: { fontSize: 28, fontWeight: 'bold' },
  status: { color: '#555' },
  input: { padding: 12, fontSize: 18, borderWidth: 1, borderColor: '#888', borderRadius: 8 },
  task: { flexDirection: 'row', alignItems: 'center', gap: 12, paddingVertical: 8 },
  title: { flex: 1, fontSize: 18 },
});
